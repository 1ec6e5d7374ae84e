/// The data path: fetches from a source cluster into the partitions that this broker leads.
///
/// ## Healing
///
/// A former primary first ends its open transactions, so its log shows which were committed. Each
/// leader then copies the tail to the side topic, stores the report entry, rewinds group offsets,
/// truncates, and continues in a new leader epoch. Because the rewind comes first, it needs no
/// stored state: after a crash the divergence is found again. Group coordinators refuse a rewind
/// from an earlier leader epoch.
///
/// The copy stores no progress either: it compares the tail with the side topic, and appends the
/// missing records. A stored position or a tail id in a header would save that read, but a trim or
/// a restore can invalidate both, and earlier releases wrote neither.
///
/// ## Switch offsets
///
/// A partition's switch offset is the first that was not mirrored. Inherited producer state ends
/// there, and so do the records that it shares with a source that stays writable. Leader epochs
/// show it only until it is deleted or compacted, so the metadata batch that makes a topic writable
/// also stores the ledger's offsets in `promotions`. That table outlives the link. A leader adds a
/// missing offset while its log still shows it, and lowers one after an unclean election. Healing
/// does not use the table: it compares leader epochs, and uses the ledger's offsets where those
/// have been deleted.
///
/// The ledger has high watermarks. If a failover kept records above one, the first leader raises
/// the offset. An offset that stays too low makes the report list records that were mirrored. One
/// stays too high if, after an unclean election, it is deleted and the leader restarts before the
/// correction is stored, which normally takes 500 ms.
///
/// The offset is unknown if the promotion did not store it (as in earlier releases), and the last
/// mirrored batch has left the leader's disk through retention, compaction or tiering. `status`
/// then omits it. Producer state counts as inherited below the first local offset that the replica
/// has had since it opened the log. The leader may therefore abort a local transaction in that
/// partition, but only if all its records there were already deleted.
///
/// ## Reads of a whole log
///
/// If the new primary has a gap or an ABORT marker without a transaction at the offset at which the
/// logs diverged, the former primary reads its whole log to find the open transactions.
@NullMarked
package io.millrace.linking.mirror;

import org.jspecify.annotations.NullMarked;
