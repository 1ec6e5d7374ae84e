/// Tiered storage: older segments of a log lie in an object store, with Kafka's semantics
/// (KIP-405).
///
/// | package | what it is for |
/// |---|---|
/// | `store` | where segments lie |
/// | `host` | settings, threads and counters that all parts share |
/// | `catalog` | which segments there are: `__remote_log_metadata` |
/// | `read` | which of them serve a replica, and the cache that they are read through |
/// | `compact` | a pass of compaction over remote segments |
/// | `lead` | what a partition's leader does: copy, expire, compact, delete |
///
/// [io.millrace.tiering.Tiering] ties them to a broker's partitions. Decisions are made on the loop
/// `tier`, and each answer of the store is a message to it. Nothing here waits on a connection's
/// loop or on the node's workers.
///
/// Invariants, beside those of [io.millrace.tiering.lead]:
///
/// 1. A segment leaves the disk only when the catalog has live segments for all its offsets.
/// 2. A catalog that is not read yet says nothing, and one that is read may have lost records. Only
///    [io.millrace.tiering.catalog.CatalogRecovery] shows that a segment is missing.
/// 3. Locally compacted segments are never read after the segments of another replica
///    ([io.millrace.log.tier.CompactedPrefix]).
/// 4. If compaction may have removed a value because of a record that the log has lost, that record
///    is in the trash before the leader adds or deletes the segments concerned.
/// 5. A mirror appends only when all live segments beyond its log end are unverified. A restored
///    source may reuse their leader epochs for other records.
@NullMarked
package io.millrace.tiering;

import org.jspecify.annotations.NullMarked;
