package io.millrace.management.hot;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// What came into the partitions of a topic in the last minutes.
///
/// @param partitions how many the topic has
/// @param known those whose leaders have told, in order
public record TopicTraffic(String topic, int partitions, List<PartitionTraffic> known) {

  /// A partition is hot above this many times the even share.
  public static final double HOT = 1.5;

  /// Below so much for each partition a few batches decide which one has the most.
  static final long LEAST_BYTES = 64 << 10;

  /// Bytes that came into all known partitions.
  public long bytesIn() {
    return known.stream().mapToLong(PartitionTraffic::bytesIn).sum();
  }

  /// What each partition would get if all got the same.
  public long evenBytes() {
    return known.isEmpty() ? 0 : bytesIn() / known.size();
  }

  /// Whether there was enough traffic to call a partition hot.
  public boolean isEnough() {
    return known.size() > 1 && evenBytes() >= LEAST_BYTES;
  }

  /// The hot partitions, the busiest first.
  public List<PartitionTraffic> hot() {
    long even = evenBytes();
    return known.stream()
        .filter(partition -> isEnough() && isHot(partition.bytesIn(), even))
        .sorted((a, b) -> Long.compare(b.bytesIn(), a.bytesIn()))
        .toList();
  }

  static boolean isHot(long bytesIn, long evenBytes) {
    return bytesIn > HOT * evenBytes;
  }

  /// These figures, and those of partitions that another broker leads.
  TopicTraffic with(TopicTraffic others) {
    Map<Integer, PartitionTraffic> all = new TreeMap<>();
    others.known.forEach(partition -> all.put(partition.partition(), partition));
    known.forEach(partition -> all.put(partition.partition(), partition));
    return new TopicTraffic(topic, partitions, List.copyOf(all.values()));
  }
}
