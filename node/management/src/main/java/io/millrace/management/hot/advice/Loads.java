package io.millrace.management.hot.advice;

import io.millrace.management.hot.KeyTraffic;
import io.millrace.management.hot.PartitionTraffic;
import io.millrace.management.hot.RecordKey;
import io.millrace.management.hot.TopicTraffic;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.utils.Utils;

/// How full a topic's partitions are, and would be with other places for some keys. Bytes are those
/// of the last minutes.
final class Loads {

  /// A key where it lies now.
  record PlacedKey(RecordKey key, int partition, double bytes) {}

  private final double[] bytes;
  private final List<PlacedKey> keys;

  private Loads(double[] bytes, List<PlacedKey> keys) {
    this.bytes = bytes;
    this.keys = keys;
  }

  static Loads of(TopicTraffic topic) {
    int partitions = topic.partitions();
    for (PartitionTraffic partition : topic.known()) {
      partitions = Math.max(partitions, partition.partition() + 1);
    }
    double[] bytes = new double[partitions];
    // A partition of which nothing is known is not empty.
    Arrays.fill(bytes, topic.evenBytes());
    List<PlacedKey> keys = new ArrayList<>();
    for (PartitionTraffic partition : topic.known()) {
      bytes[partition.partition()] = partition.bytesIn();
      for (KeyTraffic key : partition.keys()) {
        keys.add(
            new PlacedKey(
                key.key(), partition.partition(), partition.share(key) * partition.bytesIn()));
      }
    }
    keys.sort(
        Comparator.comparingDouble(PlacedKey::bytes)
            .reversed()
            .thenComparing(key -> key.key().encoded()));
    return new Loads(bytes, keys);
  }

  /// The busiest keys that are known, the first ones first.
  List<PlacedKey> busiest(int most) {
    return keys.subList(0, Math.min(most, keys.size()));
  }

  /// The part of all bytes that the fullest partition has, from 0 to 1.
  double fullest() {
    double sum = 0;
    double most = 0;
    for (double each : bytes) {
      sum += each;
      most = Math.max(most, each);
    }
    return sum == 0 ? 0 : most / sum;
  }

  private Loads without(List<PlacedKey> taken) {
    double[] rest = bytes.clone();
    taken.forEach(key -> rest[key.partition()] -= key.bytes());
    return new Loads(rest, List.of());
  }

  /// Where the busiest keys go so that the partitions get as even as they can: each whole, the
  /// busiest first, to the partition that is the emptiest then.
  Map<RecordKey, Integer> pinned(int count) {
    return pin(busiest(count), without(busiest(count)).bytes);
  }

  private static Map<RecordKey, Integer> pin(List<PlacedKey> chosen, double[] loads) {
    Map<RecordKey, Integer> places = new LinkedHashMap<>();
    for (PlacedKey key : chosen) {
      int emptiest = 0;
      for (int i = 1; i < loads.length; i++) {
        emptiest = loads[i] < loads[emptiest] ? i : emptiest;
      }
      loads[emptiest] += key.bytes();
      places.put(key.key(), emptiest);
    }
    return places;
  }

  Loads afterPinning(int count) {
    Loads rest = without(busiest(count));
    pin(busiest(count), rest.bytes);
    return rest;
  }

  /// With each of these keys over two partitions, as the salting partitioner does it: its own one,
  /// and the one that is half a round further.
  Loads afterSalting(List<PlacedKey> salted) {
    Loads rest = without(salted);
    for (PlacedKey key : salted) {
      rest.bytes[key.partition()] += key.bytes() / 2;
      rest.bytes[(key.partition() + Math.max(1, bytes.length / 2)) % bytes.length] +=
          key.bytes() / 2;
    }
    return rest;
  }

  /// With a part of one partition spread evenly over all.
  ///
  /// @param part from 0 to 1
  Loads afterSpreading(PartitionTraffic from, double part) {
    double[] spread = bytes.clone();
    double moved = part * from.bytesIn();
    spread[from.partition()] -= moved;
    for (int i = 0; i < spread.length; i++) {
      spread[i] += moved / spread.length;
    }
    return new Loads(spread, List.of());
  }

  /// With twice as many partitions. A key stays or goes to the partition that its old one is split
  /// into, by the Java client's hash. Unknown keys are taken to go half and half.
  Loads afterDoubling() {
    int now = bytes.length;
    List<PlacedKey> hashed =
        keys.stream().filter(key -> hash(key.key()) % now == key.partition()).toList();
    double[] rest = without(hashed).bytes;
    double[] doubled = new double[2 * now];
    for (int i = 0; i < doubled.length; i++) {
      doubled[i] = rest[i % now] / 2;
    }
    hashed.forEach(key -> doubled[hash(key.key()) % doubled.length] += key.bytes());
    return new Loads(doubled, List.of());
  }

  private static int hash(RecordKey key) {
    return Utils.toPositive(Utils.murmur2(key.bytes()));
  }
}
