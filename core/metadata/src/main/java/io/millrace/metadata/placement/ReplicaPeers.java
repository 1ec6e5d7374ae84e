package io.millrace.metadata.placement;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The pairs of brokers that have replicas of a common partition.
public final class ReplicaPeers {

  /// The peers that placement aims to stay within. Kafka's placement has all brokers as peers.
  public static final int MAX = 8;

  /// For each broker and peer, the number of common partitions.
  private final Map<Integer, Map<Integer, Integer>> shared = new HashMap<>();

  /// Whether a cluster is so large that the choice of peers matters.
  public static boolean areLimited(int brokers) {
    return brokers - 1 > MAX;
  }

  /// Adds a partition if `change` is 1, and removes it if it is −1.
  public void count(List<Integer> replicas, int change) {
    for (int broker : replicas) {
      Map<Integer, Integer> peers = shared.computeIfAbsent(broker, _ -> new HashMap<>());
      for (int peer : replicas) {
        if (peer != broker) {
          peers.merge(peer, change, (before, _) -> before + change == 0 ? null : before + change);
        }
      }
    }
  }

  public boolean contains(int broker, int peer) {
    return of(broker).containsKey(peer);
  }

  /// The number of brokers that are peers of both.
  public int inCommon(int one, int other) {
    return (int) of(one).keySet().stream().filter(of(other)::containsKey).count();
  }

  private Map<Integer, Integer> of(int broker) {
    return shared.getOrDefault(broker, Map.of());
  }
}
