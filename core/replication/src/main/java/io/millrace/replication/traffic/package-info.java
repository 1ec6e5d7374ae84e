/// Metrics of partitions: bytes and records in and out, and changes of the ISR.
///
/// The counters of a partition outlive the partition, so that no figure ever falls.
@NullMarked
package io.millrace.replication.traffic;

import org.jspecify.annotations.NullMarked;
