/// Decides which of two copies of a partition gives way. Control plane: pure functions, no I/O.
///
/// 1. [Histories] compares the copies, and returns a [Comparison].
/// 2. [Policy] turns that into a [Decision] for a [Role].
/// 3. [TruncationDriver] saves the records, and only then issues the [Receipt] that a truncation
///    requires.
///
/// The *local* copy is the one that may give way. See `docs/internals/history.md`.
///
/// ## Shortcuts and their assumptions
///
/// These are the differences from Kafka in the data path that accept more, or check less.
///
/// | shortcut | assumption | check |
/// |---|---|---|
/// | a duplicate of any age succeeds | it is the stored batch | `RetryCheck` finds and compares that batch |
/// | an offset below the high watermark is acknowledged | it still holds the appended batch | an acknowledgement is queued with its append or under the same leadership, and fails when that ends |
/// | DeleteRecords waits across leader changes | the start offset is still raised | the response depends on the current durable start offsets |
/// | a killed or fully synced broker stays eligible | its files are the latest | boot id, volume, creation time and `LogComparison` |
/// | a start reads few batches | closed segments are unchanged | the manifest for sizes, the scrub for content |
/// | recovery after a kill reads only headers | all writes are in the page cache | boot id and volume; any anomaly causes a full check |
/// | one journal sync replaces segment syncs | the journal is replayed | a claim without a journal marks the log as stale |
/// | a corrupt range is overwritten | the other replica has the same batches | checksum, offsets, epoch and size |
/// | followers do not decompress batches | the leader has validated their records | checksum and header |
/// | an unknown producer starts at any sequence | no earlier batch is in flight | it is refused once, and must repeat that batch |
/// | an impaired, unreachable or silent replica leaves the ISR before Kafka's timeouts | the rest survives one more failure | `Redundancy`: two replicas remain, in two locations |
/// | Produce waits for a new leader's metadata | this broker is elected | role and epoch are checked at the append |
/// | fetches are pipelined | a response continues the log | leader epoch and offset, for each response |
/// | an expired segment is deleted without an upload | it has expired | the log start offset advances first, never beyond the high watermark |
/// | a leader with an empty log continues after remote segments | no replica has more | `LogComparison` runs first |
///
/// ## Logs in doubt
///
/// An elected replica whose log may be outdated first compares it with the others (decision 38). A
/// marker file carries the doubt over restarts. A stale log first truncates its uncommitted records
/// if a follower has others there, from a later leader epoch. A copy continues after a metadata
/// change or a new leader epoch. If its connection fails, the wait for that replica starts again.
/// File copies are recognized by their creation time, which copy tools cannot preserve. A restore
/// in place, such as `rsync -a --inplace`, leaves a checkpoint whose modification time precedes its
/// creation. A copied directory registers as uncleanly stopped.
///
/// ## Evidence
///
/// | evidence | used by | proves |
/// |---|---|---|
/// | leader epochs and end offsets | all roles; followers use nothing else | a difference; equality only if no epoch was reused |
/// | records, backwards to the last one that both have | mirrors and tiering, because a restored cluster reuses epochs | both |
/// | the offsets, epochs and size of a corrupt range (`RangeFit`) | repairs | that another replica's batches can be written over it |
///
/// `EpochJumps` lists how many epochs a failover or a detected restore skips, so that they are not
/// reused.
@NullMarked
package io.millrace.log.history;

import org.jspecify.annotations.NullMarked;
