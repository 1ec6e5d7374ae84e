package io.millrace.admin.records.search;

import io.millrace.admin.client.CallFailure;
import io.millrace.admin.records.read.TopicReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// Where a search looks.
///
/// @param partitions of the topic
/// @param first searched first
/// @param later searched only where the first ones have nothing
/// @param total records that are searched when all is
public record Places(
    int partitions, List<PartitionScan> first, List<PartitionScan> later, long total) {

  private Places(int partitions, List<PartitionScan> first, List<PartitionScan> later) {
    this(
        partitions,
        first,
        later,
        Stream.concat(first.stream(), later.stream())
            .filter(scan -> !scan.isDone())
            .mapToLong(PartitionScan::remaining)
            .sum());
  }

  private static final long LATER = Long.MAX_VALUE / 2;

  /// What bounds a search beside its words.
  ///
  /// @param fromMs null for the oldest records
  /// @param toMs null for the newest ones
  /// @param atPartition of the record that it begins with; null for none
  public record Bounds(
      @Nullable Long fromMs,
      @Nullable Long toMs,
      @Nullable Integer atPartition,
      long atOffset,
      Order order) {
    public static Bounds between(@Nullable Long fromMs, @Nullable Long toMs) {
      return new Bounds(fromMs, toMs, null, 0, Order.OLDEST_FIRST);
    }
  }

  /// Asks the brokers for offsets; times are looked up in their indexes.
  public static Places of(TopicReader reader, Query query, Bounds bounds, @Nullable Cursor cursor)
      throws CallFailure, InterruptedException {
    int count = reader.layout().partitions();
    List<Integer> asked = query.partitionsOf(count);
    Map<Integer, Long> starts = reader.offsets(asked, OffsetSpec.earliest());
    Map<Integer, Long> ends = reader.offsets(asked, OffsetSpec.latest());
    Map<Integer, Long> from = times(reader, asked, bounds.fromMs());
    Map<Integer, Long> to = times(reader, asked, bounds.toMs());
    String key = query.key();
    int home = key == null ? -1 : partition(key, count);
    List<PartitionScan> first = new ArrayList<>();
    List<PartitionScan> later = new ArrayList<>();
    for (int partition : asked) {
      Long known = ends.get(partition);
      List<PartitionScan> stage = home < 0 || home == partition ? first : later;
      if (known == null
          || (bounds.fromMs() != null && !from.containsKey(partition))
          || (bounds.toMs() != null && !to.containsKey(partition))) {
        // No leader answers. Its place in the cursor stays.
        var scan = resume(partition, 0, LATER, bounds.order(), cursor);
        scan.onUnavailable();
        stage.add(scan);
        continue;
      }
      long end = known;
      long low = Math.max(starts.getOrDefault(partition, 0L), query.firstOffset());
      boolean startsHere = bounds.atPartition() != null && bounds.atPartition() == partition;
      if (startsHere && bounds.order() == Order.OLDEST_FIRST) {
        low = Math.max(low, bounds.atOffset());
      } else if (bounds.fromMs() != null) {
        long found = from.getOrDefault(partition, -1L);
        low = Math.max(low, found < 0 ? end : found);
      }
      long high = query.until(end);
      if (startsHere && bounds.order() == Order.NEWEST_FIRST) {
        high = Math.min(high, bounds.atOffset() + 1);
      } else {
        long before = to.getOrDefault(partition, -1L);
        high = before < 0 ? high : Math.min(high, before);
      }
      stage.add(resume(partition, low, high, bounds.order(), cursor));
    }
    if (first.stream().allMatch(PartitionScan::isDone)) {
      first.addAll(later);
      later.clear();
    }
    return new Places(count, first, later);
  }

  private static PartitionScan resume(
      int partition, long low, long high, Order order, @Nullable Cursor cursor) {
    if (cursor == null) {
      return new PartitionScan(partition, low, high, order);
    }
    long boundary = cursor.boundary(partition);
    return order == Order.NEWEST_FIRST
        ? new PartitionScan(partition, low, Math.min(high, boundary), order)
        : new PartitionScan(partition, Math.max(low, boundary), high, order);
  }

  private static Map<Integer, Long> times(
      TopicReader reader, List<Integer> partitions, @Nullable Long timeMs)
      throws CallFailure, InterruptedException {
    return timeMs == null
        ? new HashMap<>()
        : reader.offsets(partitions, OffsetSpec.forTimestamp(Math.max(0, timeMs)));
  }

  /// Where the Java client puts a key.
  static int partition(String key, int partitions) {
    return Utils.toPositive(Utils.murmur2(key.getBytes(StandardCharsets.UTF_8))) % partitions;
  }

  /// The same, to be read forwards.
  ///
  /// @throws CallFailure where a partition would be missing
  public List<TopicReader.Range> ranges(String topic) throws CallFailure {
    List<PartitionScan> all = Stream.concat(first.stream(), later.stream()).toList();
    for (PartitionScan scan : all) {
      if (scan.isDone() && scan.remaining() > 0) {
        throw CallFailure.unanswered(topic, scan.partition);
      }
    }
    return all.stream()
        .filter(scan -> !scan.isDone())
        .map(PartitionScan::rest)
        .sorted(Comparator.comparingInt(TopicReader.Range::partition))
        .toList();
  }

  Cursor cursor() {
    long[] until = new long[partitions];
    first.forEach(scan -> until[scan.partition] = scan.boundary());
    later.forEach(scan -> until[scan.partition] = scan.boundary());
    return new Cursor(until);
  }
}
