/// The model of the shared topics. It is fed by requests, responses and the faults that took
/// effect, and checks the clusters against the promises that they made before each command.
///
/// Every acknowledged record ends with a `Fate` or an `Excuse`, which `KeptOrReported` assigns. A
/// record may be absent only if an event names it: a `Removal` or a restore in the `FaultHistory`.
/// `RemovalsAreCovered` judges the moment at which its last copy disappeared.
///
/// ## What the model sees
///
/// The model sees requests, responses, leader changes and the faults that took effect, but not the
/// nodes. The `CopyLedger` tells it which files and objects hold each record.
///
/// It records the typed promises of the plan and the last `status` before each command; a refused
/// command or a fault that was never injected excuses nothing. It reads all records from the
/// leaders, and then from each in-sync follower. It restores the trash, and reads every replica of
/// the restored topics. Without links, it also restores the offsets of one group, and in even seeds
/// a deleted topic returns under its own name. After the faults, the operator runs the `link`,
/// `config set` and `partition reassign` commands that `health` and `link status` name, and their
/// problems must disappear. It aborts hanging transactions only if `health` says so, after a
/// metadata restore. A duplicate, a reordered or aborted record, or an unexplained gap fails the
/// first read that shows it. If a link may be moving the record, the model waits, but retention no
/// longer excuses it. The timeline names faults that were `never injected`, and rules that were
/// `not checked` after a restore, a deletion or an irregular switch. The clusters have about two
/// virtual minutes to satisfy the invariants of this package.
///
/// ## The account
///
/// A run ends with the count of each `Fate` and `Excuse`, and an exploration with the sums.
/// `ProgramTest` bounds the excused share of the records of a fixed list of regression programs.
///
/// A trim names a partition and offsets, a deletion a topic id, and an unclean election the offsets
/// that a running replica lacked. A setting counts until it is replaced. The restore of a node
/// excuses a lost trim only if it includes the partition, and the trim lies between the backup and
/// the restore. A restored cluster may lack the remote segments of a discarded topic only in
/// partitions whose objects were seen to be deleted, and `health` must report them. Commands reach
/// another cluster only if that may be a mirror.
///
/// ## Limits
///
/// - No topic with `write.caching` loses all copies of a record, so links, groups and the trash are
///   not checked after such a loss.
/// - Only guests and token requests authenticate. On shared topics, a share group has one member,
///   which accepts every record.
/// - With a short retention, a lost record may expire before the model's first read, or while it
///   waits for a group.
/// - The operator does not change internal topics. Only scenes add a topic or a region to a mesh.
/// - The RPO may omit up to 3 s of records after a change of a source leader, while a cut may hide
///   it from the previous leader. After a departure from the runbooks, the single writer is not
///   checked, and a failover may move any record that some mirror lacked until then.
/// - After a restore, a deletion or an unclean election, groups may skip reused offsets, and in
///   linked clusters those of any other version of the log. A mirror's copier is not checked after
///   a departure from the runbooks.
/// - After both a switch and a restore of all disks, any record may move to a side topic, and a
///   mirror may use its offset again.
/// - Damage to one record of a broker's copy of a partition excuses the later ones too, and damage
///   to a file of its trash all that it has removed by then.
/// - The records of a trash entry that a restore has undone need only remain in the store.
/// - The ledger omits the journals, and the topics of presets and incidents.
/// - A record in a `-stray` folder outside the trash counts as unlisted if a metadata restore may
///   have undone the creation of its partition. The model does not check that `health` reports that
///   folder, or that a restore from a backup followed the topic's deletion.
/// - A share group may miss an expired job that a command also removes, unless its last copy had
///   disappeared before that command.
/// - Simulated consumers do not validate leader epochs. One without a membership may skip the
///   offsets that it commits for diverged records, if the mirror is truncated between its first
///   fetch of them and the end of that commit (`LateCommits`).
/// - The operator does not trim or replace a partition that is reported as `remote_unreadable`.
/// - Runs with links have no leak check.
@NullMarked
package io.millrace.simulation.model;

import org.jspecify.annotations.NullMarked;
