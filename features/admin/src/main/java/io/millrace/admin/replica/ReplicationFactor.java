package io.millrace.admin.replica;

import io.millrace.admin.health.ClusterFacts;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.jspecify.annotations.Nullable;

/// Plans another replication factor. No existing replica moves, and every leader stays a replica.
public final class ReplicationFactor {

  private ReplicationFactor() {}

  /// Each new replica goes to the region and rack with the fewest replicas of its partition, then
  /// to the broker with the fewest replicas of all given partitions.
  ///
  /// @return the new assignment of each partition that has fewer than `factor` replicas
  /// @throws InvalidReplicationFactorException if there are too few brokers, or if every partition
  ///   already has more replicas
  public static Map<TopicPartition, List<Integer>> raise(
      ClusterFacts cluster, Map<TopicPartition, List<Integer>> current, int factor) {
    if (current.values().stream().allMatch(replicas -> replicas.size() > factor)) {
      throw new InvalidReplicationFactorException(
          "replication factor "
              + factor
              + " is below the current one; lower it with millrace partition reassign");
    }
    List<Node> candidates = cluster.assignableBrokers();
    Map<Integer, Integer> load = replicasPerBroker(current);
    Map<TopicPartition, List<Integer>> target = new LinkedHashMap<>();
    current.forEach((partition, existing) -> {
      List<Integer> replicas = new ArrayList<>(existing);
      while (replicas.size() < factor) {
        Node next =
            candidates.stream()
                .filter(broker -> !replicas.contains(broker.id()))
                .min(
                    Comparator.comparingLong(
                            (Node broker) -> inSameRegion(cluster, broker.id(), replicas))
                        .thenComparingLong(broker -> inSameRack(cluster, broker.id(), replicas))
                        .thenComparingInt(broker -> load.getOrDefault(broker.id(), 0)))
                .orElseThrow(() -> tooFewBrokers(factor, candidates.size()));
        replicas.add(next.id());
        load.merge(next.id(), 1, Integer::sum);
        target.put(partition, replicas);
      }
    });
    return target;
  }

  /// Removes replicas in this order: those out of sync, those that share a region, then a rack,
  /// those on cordoned brokers, other than the preferred leader, and on the broker with the most
  /// replicas of all given partitions.
  ///
  /// @param cluster must describe all given partitions
  /// @return the new assignment of each partition that has more than `factor` replicas
  /// @throws InvalidReplicationFactorException if the factor is below 1, or such a partition has no
  ///   leader
  public static Map<TopicPartition, List<Integer>> lower(
      ClusterFacts cluster, Map<TopicPartition, List<Integer>> current, int factor) {
    if (factor < 1) {
      throw new InvalidReplicationFactorException("the replication factor must be at least 1");
    }
    Map<Integer, Integer> load = replicasPerBroker(current);
    Map<TopicPartition, TopicPartitionInfo> states = new HashMap<>();
    cluster
        .topics()
        .forEach((name, topic) ->
            topic
                .partitions()
                .forEach(it -> states.put(new TopicPartition(name, it.partition()), it)));
    Map<TopicPartition, List<Integer>> target = new LinkedHashMap<>();
    current.forEach((partition, existing) -> {
      if (existing.size() <= factor) {
        return;
      }
      TopicPartitionInfo state = states.get(partition);
      if (state == null || state.leader() == null || state.leader().isEmpty()) {
        throw new InvalidReplicationFactorException(
            partition + " has no leader, so the replicas that have all its records are unknown");
      }
      Integer leader = state.leader().id();
      List<Integer> inSync = state.isr().stream().map(Node::id).toList();
      List<Integer> replicas = new ArrayList<>(existing);
      while (replicas.size() > factor) {
        Integer removed =
            Collections.max(
                replicas,
                Comparator.comparing((Integer id) -> !id.equals(leader))
                    .thenComparing(id -> !inSync.contains(id))
                    .thenComparingLong(id -> inSameRegion(cluster, id, replicas))
                    .thenComparingLong(id -> inSameRack(cluster, id, replicas))
                    .thenComparing(cluster::isCordoned)
                    .thenComparing(id -> !id.equals(existing.getFirst()))
                    .thenComparingInt(id -> load.getOrDefault(id, 0)));
        replicas.remove(removed);
        load.merge(removed, -1, Integer::sum);
      }
      if (!replicas.contains(existing.getFirst()) && replicas.remove(leader)) {
        replicas.addFirst(leader);
      }
      target.put(partition, replicas);
    });
    return target;
  }

  private static Map<Integer, Integer> replicasPerBroker(
      Map<TopicPartition, List<Integer>> current) {
    Map<Integer, Integer> load = new HashMap<>();
    current.values().forEach(replicas -> replicas.forEach(id -> load.merge(id, 1, Integer::sum)));
    return load;
  }

  private static long inSameRegion(ClusterFacts cluster, int broker, List<Integer> replicas) {
    String region = cluster.region(broker);
    return replicas.stream().filter(id -> Objects.equals(cluster.region(id), region)).count();
  }

  private static long inSameRack(ClusterFacts cluster, int broker, List<Integer> replicas) {
    String rack = rackOf(cluster, broker);
    return replicas.stream().filter(id -> Objects.equals(rackOf(cluster, id), rack)).count();
  }

  private static @Nullable String rackOf(ClusterFacts cluster, int broker) {
    return cluster.brokers().get(broker) instanceof Node node ? node.rack() : null;
  }

  private static InvalidReplicationFactorException tooFewBrokers(int factor, int brokers) {
    return new InvalidReplicationFactorException(
        "replication factor " + factor + " exceeds the number of available brokers, " + brokers);
  }
}
