package io.millrace.server.balancer;

import io.millrace.server.balancer.ClusterState.Partition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.metadata.Replicas;

/// Limits the replicas that each broker sends as a leader, and those that it receives. Tiered
/// partitions have separate slots, because their new replicas wait while the object store is down.
final class CopySlots {
  private record Key(int broker, boolean outgoing, boolean tiered) {}

  private record Load(int copies, long bytes) {}

  private final ClusterState cluster;
  private final int maxOutgoing;
  private final Map<Key, Load> loads = new HashMap<>();

  /// A copy to a broker that is down uses no slot.
  ///
  /// @param counts selects the running reassignments that use these slots
  CopySlots(ClusterState cluster, int maxOutgoing, Predicate<Partition> counts) {
    this.cluster = cluster;
    this.maxOutgoing = maxOutgoing;
    for (Partition partition : cluster.partitions()) {
      for (int target : partition.state().addingReplicas) {
        if (cluster.isAvailable(target) && counts.test(partition)) {
          useOutgoing(partition);
          useIncoming(partition, target);
        }
      }
    }
  }

  boolean canSend(Partition partition) {
    return isFree(new Key(partition.state().leader, true, partition.tiered()), partition);
  }

  boolean canReceive(Partition partition, int target) {
    return isFree(new Key(target, false, partition.tiered()), partition);
  }

  /// Takes the slots for a change, if they are free. A change of the leader alone takes one too.
  boolean tryAcquire(Partition partition, List<Integer> replicas) {
    List<Integer> added =
        replicas.stream().filter(it -> !Replicas.contains(partition.state().replicas, it)).toList();
    if (!canSend(partition) || !added.stream().allMatch(it -> canReceive(partition, it))) {
      return false;
    }
    for (int copy = 0; copy < Math.max(1, added.size()); copy++) {
      useOutgoing(partition);
    }
    added.forEach(it -> useIncoming(partition, it));
    return true;
  }

  private void useOutgoing(Partition partition) {
    use(new Key(partition.state().leader, true, partition.tiered()), partition);
  }

  private void useIncoming(Partition partition, int target) {
    use(new Key(target, false, partition.tiered()), partition);
  }

  private void use(Key key, Partition partition) {
    loads.merge(
        key,
        new Load(1, cluster.usage().bytes(partition.id())),
        (one, other) -> new Load(one.copies + other.copies, one.bytes + other.bytes));
  }

  private boolean isFree(Key key, Partition partition) {
    return !(loads.get(key) instanceof Load load)
        || (load.copies < (key.outgoing ? maxOutgoing : cluster.settings().movesPerBroker())
            && load.bytes + cluster.usage().bytes(partition.id())
                <= cluster.settings().bytesPerBroker());
  }
}
