package io.millrace.admin.replica;

import io.millrace.admin.health.ClusterFacts;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;

/// Plans a higher replication factor. Existing replicas and preferred leaders stay in place.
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
              + " is below the current one, and replicas are only added");
    }
    List<Node> candidates = cluster.assignableBrokers();
    Map<Integer, Integer> load = new HashMap<>();
    current.values().forEach(replicas -> replicas.forEach(id -> load.merge(id, 1, Integer::sum)));
    Map<TopicPartition, List<Integer>> target = new LinkedHashMap<>();
    current.forEach((partition, existing) -> {
      List<Integer> replicas = new ArrayList<>(existing);
      while (replicas.size() < factor) {
        Node next =
            candidates.stream()
                .filter(broker -> !replicas.contains(broker.id()))
                .min(
                    Comparator.comparingLong(
                            (Node broker) -> inSameRegion(cluster, broker, replicas))
                        .thenComparingLong(broker -> inSameRack(cluster, broker, replicas))
                        .thenComparingInt(broker -> load.getOrDefault(broker.id(), 0)))
                .orElseThrow(() -> tooFewBrokers(factor, candidates.size()));
        replicas.add(next.id());
        load.merge(next.id(), 1, Integer::sum);
        target.put(partition, replicas);
      }
    });
    return target;
  }

  private static long inSameRegion(ClusterFacts cluster, Node broker, List<Integer> replicas) {
    String region = cluster.region(broker.id());
    return replicas.stream().filter(id -> Objects.equals(cluster.region(id), region)).count();
  }

  private static long inSameRack(ClusterFacts cluster, Node broker, List<Integer> replicas) {
    return replicas.stream()
        .map(cluster.brokers()::get)
        .filter(other -> other != null && Objects.equals(other.rack(), broker.rack()))
        .count();
  }

  private static InvalidReplicationFactorException tooFewBrokers(int factor, int brokers) {
    return new InvalidReplicationFactorException(
        "replication factor " + factor + " exceeds the number of available brokers, " + brokers);
  }
}
