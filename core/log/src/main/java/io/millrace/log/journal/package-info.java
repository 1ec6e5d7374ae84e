/// The journal of a log directory: one sync makes the appends to any number of logs durable. Data
/// plane.
///
/// An append goes to its segment, through the page cache, as ever. Where an acknowledgement waits
/// for the device, the same bytes are copied to the journal, and only the journal is synced. After
/// an unclean stop they are written to their positions again, before any log is opened.
///
/// ```
///  .millrace_journal   | header | header | group | group  | group | …      blocks of 4 KiB, a ring
///                                            |
///                                            entry: segment, claim, position, batches
///                                                              |
///  orders-0/00000000000000000000.<claim>.journal.deleted                  and its backup
/// ```
///
/// An entry counts as long as a file of its [Claim] exists. While it does, the segment only grows.
/// Its name need not be durable: after a power failure, its first entry creates it again. So an
/// entry can be replayed at any time, in any order, and any number of times. The journal needs no
/// records of truncations, compactions, deletions or moves.
///
/// Invariants:
///
/// - J1: What was acknowledged survives any power failure, also one during a replay.
/// - J2: Two replays leave what one leaves.
/// - J3: Nothing comes back that was truncated, deleted or compacted.
/// - J4: No group is overwritten before its segments are synced.
/// - J5: After a failed sync nothing is acknowledged.
/// - J6: A bad group before a sound one is damage, never the journal's end.
/// - J7: After a clean stop the folders alone have everything.
/// - J8: Nobody waits for room in the journal: without room, segments are synced.
/// - J9: No group wraps around the end of the ring.
///
/// [Journal] and [Coverage] assert J1, J4 and J9 while writing. A replay asserts nothing, because
/// the file may be damaged.
@NullMarked
package io.millrace.log.journal;

import org.jspecify.annotations.NullMarked;
