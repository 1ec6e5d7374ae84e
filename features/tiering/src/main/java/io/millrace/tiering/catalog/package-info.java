/// Which remote segments the cluster has: `__remote_log_metadata`, read by every broker.
///
/// The topic holds Kafka's records, in Kafka's partitions ("shards" here). A broker changes nothing
/// in memory by itself: it writes a batch, and all brokers replay it.
///
/// ```
///  COPY_SEGMENT_STARTED --> COPY_SEGMENT_FINISHED --> DELETE_SEGMENT_STARTED --> DELETE_SEGMENT_FINISHED
///           |                                              ^
///           +----------------------------------------------+
/// ```
///
/// A [retired][io.millrace.tiering.catalog.RemoteSegment#retired] segment stays in
/// `COPY_SEGMENT_FINISHED`.
///
/// A batch is a compare-and-set. It names the offset up to which its writer had read, and counts
/// only where no other record of the same partition came between. So a former leader, or a request
/// that arrives late, does no harm. [io.millrace.tiering.catalog.SegmentRecords] has the format.
///
/// ## Every broker reads the whole topic
///
/// A new replica therefore knows its segments immediately, at the cost of memory for all segments
/// on each broker. The leader of a metadata partition removes the objects of deleted topics. It
/// also deletes the records before the oldest live segment, which shortens startup.
///
/// Brokers detect a loss of catalog records while they run, by the leader epoch and the log start
/// offset of their fetches.
@NullMarked
package io.millrace.tiering.catalog;

import org.jspecify.annotations.NullMarked;
