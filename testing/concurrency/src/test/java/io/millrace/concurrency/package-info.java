/// Explores thread schedules, which the single-threaded simulator cannot.
///
/// The module `concurrency` runs small scenarios on real threads under Fray, which chooses the next
/// thread at each synchronization and at each field access of the class under test. A scenario must
/// pass 200 schedules (`-Dconcurrency.schedules`), and must fail once the class's monitors and
/// locks are removed. It runs with `-Dacceptance=true` on Linux x86-64, and only a slice of CI
/// removes the locks.
///
/// | choice | alternative | reason |
/// |---|---|---|
/// | Fray | stress tests | it reaches rare schedules on two cores, and records the one that failed |
/// | the test builds the instrumented runtime | Fray's Maven plug-in | the plug-in needs a JDK with `jmods` |
/// | races are planted in the bytecode | edited copies of the classes | no copy can fall behind its original |
///
/// Fray assumes sequential consistency, so it finds no missing `volatile`. Only the classes named
/// by an `@Explores` annotation are covered. The nodes of most acceptance tests see four cores, and
/// so run several event loops.
///
/// | area | explored | shared, but not explored |
/// |---|---|---|
/// | runtime | `Mailbox`, `WorkerShare`, `Device`, `LoopCall`, `GuardedCall`, `LoadedRanges`, `CallTimes`, `TailCache`, `WriteRing` | `LoopThread` and `Watchdog` (continuations); `NioFile`, `RawFile` and `Descriptors` (real files) |
/// | log | `FlushQueue`, `Backlog`, `LogTable`, `ActiveLogs`, `PeriodicTask`, `LogUsage`, `KeyTables`, `ScanMemory`, `TrashItem` | `DeferredWrite`, `DirectoryJournal`, `DirectoryCheckpoints`, `DirectoryCompactor`, `ReplicaInventory`, `Trash`, `SpotChecks` |
/// | replication | `Partition` with appends and elections, `Watchers`, `Subscription`, `ChangeQueue`, `FetchSession`, `FetchSessions`, `ReplicationQuota`, `TrafficBook`, `FrameQueue`, `LeaderSlot` | a partition's repairs, tiering and links; `DirectoryMoves`, `LogStarts` |
/// | others | `MemoryShare`, `ConnectionGate`, `ProducerIds`, `PendingProduce`, `ShardLoop`, `HighWatermarkListeners` | client quotas, coordinator timers and loading, the tier's cache, export, the console |
@NullMarked
package io.millrace.concurrency;

import org.jspecify.annotations.NullMarked;
