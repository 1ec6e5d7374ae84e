/// The coordinators of groups and transactions.
///
/// | package | what lives there |
/// |---|---|
/// | `group` | the group coordinator: Kafka's own service |
/// | `transaction` | the transaction coordinator |
/// | `shard` | Kafka's `CoordinatorRuntime`, which both run in |
/// | `replay` | a shard is loaded from its log |
/// | `log` | a shard's partition, as it is read and written |
/// | `execution` | the loop, timers, clock and workers of shards |
///
/// Each partition of `__consumer_offsets` and `__transaction_state` has one shard, on the broker
/// that leads it. The runtime batches a shard's records, applies them, waits for the high watermark
/// and rolls back what failed. It gets from here what it stands on:
///
/// | Kafka asks for | ours | why not Kafka's |
/// |---|---|---|
/// | `CoordinatorEventProcessor` | `ShardLoops` | a shard is pinned to one loop; no threads |
/// | `Timer`, `Time` | `ShardTimer`, `WorldTime` | the world's clock, so that a simulator can turn it |
/// | `PartitionWriter` | `LogWriter` | writes through a `CoordinatorLog` |
/// | `CoordinatorLoader` | `ReplayLoader` | replays in steps, never blocking a loop |
/// | `ExecutorService` | `WorkerService` | regular expressions and assignors run on the workers |
///
/// The handlers of `server` call the coordinators. Control-plane style. `CompletableFuture`s appear
/// where Kafka's interfaces have them; they complete on the shard's loop.
@NullMarked
package io.millrace.coordination;

import org.jspecify.annotations.NullMarked;
