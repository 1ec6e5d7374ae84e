/// The trash of a broker's log directories: records that were removed by a change and can be
/// restored. Control plane. [io.millrace.trash.feature] joins the brokers' items into entries.
///
/// An item is a `-stray` folder with a note, and with segments that were moved or hard-linked
/// there. A restore only reads it: it links a staged log, which becomes a replica of a new topic.
///
/// ```
///  a log --trim, stricter settings--> HeadItem ---+
///        --truncation---------------> SavedTails -+--> item --Staging--> staged log --> a replica
///        --deletion-----------------> LogTrash ---+      |                    |
///        --reassignment-------------> StrayLogs          |                    |
///                                         |              v                    |
///                                         +---------> Verdict <---------------+
///                                                        |  due, or evicted from a full disk
///                                                        v
///                                                   TrashRemoval
/// ```
///
/// Invariants:
///
/// - T1: An item keeps its partition, and its cause unless it is staged.
/// - T2: The offset that a restore of a head item must reach never decreases.
/// - T3: An item never forgets that it lacks records.
/// - T4: An erased item stays erased.
/// - T5: An item has the time of a removal, by which it expires.
/// - T6: A full disk evicts no pinned item, and reports each eviction that loses records.
/// - T7: Before a log deletes or rewrites segments, its open head item covers those that it needs.
/// - T8: Only [TrashRemoval] deletes a listed folder: by its [Verdict], or for a command.
/// - T9: A staged log survives a full disk while a restore or a replica may need it, and no longer.
/// - T10: The files of a stray folder stay as they are until it is deleted.
/// - T11: Saved group offsets have as many replicas as committed ones, and a purge reaches all.
/// - T12: Any broker can continue a restore that has created its topic.
/// - T13: A restore discards an entry only after the in-sync replicas have opened its records.
///
/// [TrashInvariants] asserts T1 to T7, and the simulator checks T9 to T13. Locks are taken in this
/// order: a log's guard, an item, the list of items, the leases of staged logs.
@NullMarked
package io.millrace.trash;

import org.jspecify.annotations.NullMarked;
