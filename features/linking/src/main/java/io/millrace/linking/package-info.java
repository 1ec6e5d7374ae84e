/// Links between clusters: a mirror topic has the same topic id, offsets and batches as its source,
/// and can replace it.
///
/// An operation only extends a link's ledger. One broker, the coordinator, then works towards it
/// with idempotent steps, and each partition leader fetches for itself. Invariants:
///
/// 1. A mirror's log is a prefix of the source's committed log, apart from compaction.
/// 2. Two clusters never write different records in the same leader epoch of a partition.
/// 3. A record that the source lacks is in a side topic and in the report before it is truncated.
/// 4. Each metadata update of a coordinator is conditional on the link that it has read.
/// 5. A primary yields only to a decision that was made in knowledge of its own.
///
/// All state is confined to the loop `links`, except that of fetchers and partitions.
@NullMarked
package io.millrace.linking;

import org.jspecify.annotations.NullMarked;
