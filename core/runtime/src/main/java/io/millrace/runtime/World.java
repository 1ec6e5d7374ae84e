package io.millrace.runtime;

import io.millrace.runtime.budget.Budgets;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/// Everything the core may ask of the outside. One instance a node; safe to share between loops.
public interface World {

  Clock clock();

  Entropy entropy();

  Disk disk();

  Network network();

  /// The connection loops, which serve accepted connections and replication. Their steps must be
  /// short. There is at least one, and their number is fixed.
  List<EventLoop> loops();

  /// The service loop of this name, created on first use. Like a connection loop, it can open
  /// connections and never waits for a hanging disk. But no client is connected to it, so a long
  /// step delays only its own service.
  default EventLoop serviceLoop(String name) {
    return loops().getLast();
  }

  /// One service loop per connection loop, up to the four threads of Kafka's group coordinator.
  default List<EventLoop> serviceLoops(String name) {
    return IntStream.range(0, Math.min(loops().size(), 4))
        .mapToObj(i -> serviceLoop(name + "-" + i))
        .toList();
  }

  /// The service loop for the node's own requests to other nodes, and for periodic scans.
  default EventLoop internalLoop() {
    return serviceLoop("internal");
  }

  /// The loop for Raft messages and heartbeats, in both directions. It serves no broker listener,
  /// never calls a disk and takes no partition's guard.
  default EventLoop controlLoop() {
    return serviceLoop("control");
  }

  /// Makes a loop of its own for work that may block (Raft's flush). In production it has a thread
  /// of its own; in the virtual world it is one more queue of the single thread.
  EventLoop dedicatedLoop(String name);

  /// The same for long steps, which give way to all other threads where cores are scarce.
  default EventLoop backgroundLoop(String name) {
    return dedicatedLoop(name);
  }

  /// Where work that blocks goes when it has no state of its own: fsync, deletion, cold reads.
  Workers workers();

  /// Creates a separate pool for work that may block indefinitely, such as the calls on one disk.
  /// Threads start on demand.
  default Workers dedicatedWorkers(String name, int threads) {
    return workers();
  }

  /// The object store that this world brings along. It takes the place of what `tier.store` names.
  default Optional<ObjectStore> objectStore() {
    return Optional.empty();
  }

  /// What requests and answers may take their share of.
  default MemoryLimits memory() {
    return MemoryLimits.USUAL;
  }

  /// The limits on the state that clients create on this node.
  Budgets budgets();

  /// Takes whatever pause the start of this node has left to take now: it has loaded what it needs,
  /// and soon others wait for it. Blocks; on a worker. Worlds without such pauses do nothing.
  default void tidyUp() {}
}
