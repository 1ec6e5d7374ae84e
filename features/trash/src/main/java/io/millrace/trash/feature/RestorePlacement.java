package io.millrace.trash.feature;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import org.apache.kafka.image.ClusterImage;
import org.apache.kafka.metadata.BrokerRegistration;

/// The replicas of a restored topic. Pure.
///
/// A cordoned broker gets no new replica. It keeps its own copies only if the topic would otherwise
/// lack records or replicas.
///
/// @param replicas by partition, those with a copy first
/// @param initialReplicas Kafka creates all partitions with equally many replicas, and each of
///   those needs a copy. A reassignment adds the others.
/// @param notes for the plan
record RestorePlacement(List<List<Integer>> replicas, int initialReplicas, List<String> notes) {
  record Broker(int id, String rack, boolean fenced, boolean cordoned) {
    static Broker of(BrokerRegistration broker) {
      return new Broker(
          broker.id(), broker.rack().orElse(""), broker.fenced(), !broker.hasUncordonedDirs());
    }

    static List<Broker> all(ClusterImage cluster) {
      return new TreeMap<>(cluster.brokers()).values().stream().map(Broker::of).toList();
    }
  }

  /// @param copies by partition, the brokers with a complete copy
  /// @param factor the former replication factor; 0 if it is unknown
  /// @param brokers sorted by id
  static RestorePlacement of(List<List<Integer>> copies, int factor, List<Broker> brokers) {
    List<Integer> cordoned = brokers.stream().filter(Broker::cordoned).map(Broker::id).toList();
    ToIntFunction<List<Integer>> wanted =
        holders -> Math.clamp(factor > 0 ? factor : holders.size(), 1, brokers.size());
    long available = brokers.stream().filter(it -> !it.cordoned && !it.fenced).count();
    boolean needsCordoned =
        copies.stream()
            .anyMatch(it ->
                wanted.applyAsInt(it) > available || (!it.isEmpty() && cordoned.containsAll(it)));
    List<List<Integer>> replicas = new ArrayList<>();
    int initial = Integer.MAX_VALUE;
    for (List<Integer> holders : copies) {
      List<Integer> chosen =
          rotated(
              holders.stream()
                  .filter(id -> needsCordoned || !cordoned.contains(id))
                  .sorted()
                  .toList(),
              replicas.size());
      chosen.sort(Comparator.comparing(cordoned::contains));
      int withCopy = chosen.isEmpty() ? Integer.MAX_VALUE : chosen.size();
      int count = wanted.applyAsInt(holders);
      fill(chosen, count, rotated(brokers, replicas.size()));
      replicas.add(chosen.subList(0, count));
      initial = Math.min(initial, Math.min(withCopy, count));
    }
    List<String> notes = new ArrayList<>();
    for (int index = 0; index < replicas.size(); index++) {
      List<Integer> all = replicas.get(index);
      // The controller refuses a reassignment that names a cordoned broker.
      if (Collections.disjoint(cordoned, all.subList(0, initial))) {
        List<Integer> others = new ArrayList<>(all);
        others.removeAll(cordoned);
        fill(
            others,
            Math.min(all.size(), brokers.size() - cordoned.size()),
            rotated(brokers, index));
        replicas.set(index, others);
      } else {
        replicas.set(index, all.subList(0, initial));
        notes.add("The topic needs replicas on cordoned brokers. Drain those again afterwards.");
      }
      if (replicas.get(index).size() < all.size()) {
        notes.add(
            "Some partitions get fewer replicas than before. To avoid that, uncordon brokers "
                + cordoned
                + " first.");
      }
    }
    return new RestorePlacement(replicas, initial, notes.stream().distinct().toList());
  }

  /// Further replicas prefer unused racks.
  private static void fill(List<Integer> replicas, int count, List<Broker> brokers) {
    while (replicas.size() < count) {
      List<String> racks =
          brokers.stream().filter(it -> replicas.contains(it.id)).map(Broker::rack).toList();
      replicas.add(
          brokers.stream()
              .filter(it -> !replicas.contains(it.id))
              .min(
                  Comparator.comparing(Broker::cordoned)
                      .thenComparing(Broker::fenced)
                      .thenComparingInt(it -> Collections.frequency(racks, it.rack)))
              .orElseThrow()
              .id);
    }
  }

  private static <T> List<T> rotated(List<T> values, int distance) {
    List<T> rotated = new ArrayList<>(values);
    Collections.rotate(rotated, -distance);
    return rotated;
  }
}
