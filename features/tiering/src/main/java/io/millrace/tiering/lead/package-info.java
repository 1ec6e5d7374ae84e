/// What the leader of a tiered partition does. [io.millrace.tiering.lead.Leadership] runs its
/// duties in rounds, one at a time. Each duty decides anew from the log and the catalog, so the
/// next leader goes on wherever this one ends.
///
/// ## Locally compacted segments move as a unit
///
/// 1. Each in-sync replica scans its batch headers for missing records to find its compacted
///    prefix.
/// 2. A leader whose next upload is inside its prefix starts again at its first local segment. It
///    uploads everything that a cleaner may have read, and rolls the active segment if necessary.
/// 3. One catalog batch makes these segments live and discards earlier copies.
/// 4. A replica deletes its local prefix all at once, after the store covers it.
///
/// The cleaner's checkpoint would not do, because it misses interrupted passes, and batches that
/// were compacted before they were replicated. Publishing segment by segment, with a delayed
/// manifest, would need a new catalog field for the next leader.
///
/// - A leader change restarts the upload. Once it has begun, `remote.copy.lag.*` does not pause it.
/// - Above 1,000 segments, publishing takes several consecutive batches. After a failure between
///   them consumers are unaffected, but a restore may lack keys until the rest is published.
/// - A topic that no longer has `cleanup.policy=compact` is scanned only on replicas with a cleaner
///   checkpoint.
///
/// ## Remote compaction waits for remote markers
///
/// A restore aborts transactions that are open at the last remote offset. A compaction pass
/// therefore stops before the first segment with such a transaction, even if it is committed
/// locally. It continues once the marker's segment is uploaded.
///
/// ## Disabling tiering waits for all replicas
///
/// Remote segments above the new log start offset are deleted only while all replicas are in sync.
/// An offline replica could miss both the disabling and a later enabling, and would then have a gap
/// before its local segments.
@NullMarked
package io.millrace.tiering.lead;

import org.jspecify.annotations.NullMarked;
