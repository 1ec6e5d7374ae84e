package io.millrace.management.hot;

import io.millrace.replication.hosted.HostedTopic;
import io.millrace.replication.hosted.TopicTable;
import io.millrace.replication.partition.Partition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.TopicIdPartition;

/// The last minutes of all partitions that got records from this broker's clients. A monitor that
/// only workers enter: it is held while batches are read from the disk.
///
/// Figures of different leaders are compared, so all of a topic must cover the same time:
///
/// - Halves end by the wall clock, on all brokers together.
/// - A new leader knows nothing of the time before. So all windows of its topic begin anew.
final class TrafficWindows {

  private static final long HALF_MS = 300_000;

  /// Batches that all partitions together are sampled by in a second.
  static final int BATCHES_A_SECOND = 20;

  /// Unused reads accumulate up to this limit. A request spends at most half of those available.
  private static final int MAX_BUDGET = 600;

  /// A request samples only a topic's busiest partitions, since each needs a sketch.
  private static final int MAX_SAMPLED_PARTITIONS = 32;

  private final KeySampler sampler;
  private Map<TopicIdPartition, PartitionWindow> windows = new LinkedHashMap<>();

  /// The number of the newer half, counted from 1970.
  private long half;

  private long budgetAtNanos;
  private double budget = MAX_BUDGET;

  TrafficWindows(KeySampler sampler, long nowNanos, long wallMs) {
    this.sampler = sampler;
    half = wallMs / HALF_MS;
    budgetAtNanos = nowNanos;
  }

  /// How long the newer half goes on.
  static long msUntilTurn(long wallMs) {
    return HALF_MS - wallMs % HALF_MS;
  }

  /// Reads the counters of all partitions, and drops the older half where the newer one has ended.
  synchronized void update(TopicTable hosted, long wallMs) {
    Map<TopicIdPartition, PartitionWindow> counted = new LinkedHashMap<>();
    for (HostedTopic topic : hosted.topics()) {
      for (int i = 0; i < topic.bound(); i++) {
        Partition partition = topic.partition(i);
        if (partition != null && (partition.isLeader() || windows.containsKey(partition.id()))) {
          update(partition, counted);
        }
      }
    }
    windows = counted;
    if (wallMs / HALF_MS != half) {
      half = wallMs / HALF_MS;
      windows.values().forEach(PartitionWindow::turn);
    }
  }

  /// Lets the windows of a topic begin now.
  synchronized void restart(HostedTopic topic) {
    for (int i = 0; i < topic.bound(); i++) {
      Partition partition = topic.partition(i);
      if (partition != null) {
        update(partition, windows).restart();
      }
    }
  }

  /// @param kept gets the window unless it has never counted
  private PartitionWindow update(Partition partition, Map<TopicIdPartition, PartitionWindow> kept) {
    PartitionWindow window = window(partition);
    window.update();
    if (window.hasCounted()) {
      kept.put(partition.id(), window);
    }
    return window;
  }

  private PartitionWindow window(Partition partition) {
    PartitionWindow known = windows.get(partition.id());
    return known != null && known.isOf(partition) ? known : new PartitionWindow(partition);
  }

  /// What the partitions of a topic got that this broker leads.
  ///
  /// @param minBytes partitions that got more come with their keys. 0 where no keys are wanted
  synchronized List<PartitionTraffic> read(HostedTopic topic, long minBytes, long nowNanos) {
    List<PartitionWindow> led = new ArrayList<>();
    for (int i = 0; i < topic.bound(); i++) {
      Partition partition = topic.partition(i);
      if (partition != null && partition.isLeader()) {
        led.add(update(partition, windows));
      }
    }
    if (minBytes <= 0) {
      return led.stream().map(window -> window.traffic(false)).toList();
    }
    List<PartitionWindow> busiest =
        led.stream()
            .filter(window -> window.bytesIn() > minBytes)
            .sorted(Comparator.comparingLong(PartitionWindow::bytesIn).reversed())
            .limit(MAX_SAMPLED_PARTITIONS)
            .toList();
    refill(nowNanos);
    double readsPerByte =
        budget / 2 / Math.max(1, busiest.stream().mapToLong(PartitionWindow::bytesIn).sum());
    busiest.forEach(window -> sample(window, (int) (readsPerByte * window.bytesIn())));
    return led.stream().map(window -> window.traffic(busiest.contains(window))).toList();
  }

  /// Goes on counting the keys of partitions that are hot.
  synchronized void sample(Set<TopicIdPartition> hot, long nowNanos) {
    refill(nowNanos);
    // Half of the budget is reserved for requests.
    int each =
        Math.max(BATCHES_A_SECOND / 2, (int) budget - MAX_BUDGET / 2) / Math.max(1, hot.size());
    for (TopicIdPartition id : hot) {
      PartitionWindow window = windows.get(id);
      if (window != null) {
        sample(window, each);
      }
    }
  }

  private void refill(long nowNanos) {
    double earned = (nowNanos - budgetAtNanos) * (BATCHES_A_SECOND / 1e9);
    budgetAtNanos = nowNanos;
    budget = Math.min(MAX_BUDGET, budget + earned);
  }

  private void sample(PartitionWindow window, int most) {
    int allowed = (int) Math.min(Math.max(1, most), budget);
    if (allowed > 0) {
      budget -= window.sample(sampler, allowed);
    }
  }

  /// Topics of which a partition here may be hot, by what is known here: the others' partitions can
  /// only raise the even share.
  ///
  /// @param partitions of a topic in the whole cluster
  synchronized Set<String> suspects(ToIntFunction<String> partitions) {
    Map<String, long[]> sums = new LinkedHashMap<>();
    windows.forEach((id, window) -> {
      long[] sum = sums.computeIfAbsent(id.topic(), _ -> new long[2]);
      sum[0] += window.bytesIn();
      sum[1] = Math.max(sum[1], window.bytesIn());
    });
    Set<String> suspects = new LinkedHashSet<>();
    sums.forEach((topic, sum) -> {
      int count = partitions.applyAsInt(topic);
      if (count > 1
          && sum[1] >= TopicTraffic.LEAST_BYTES
          && TopicTraffic.isHot(sum[1], sum[0] / count)) {
        suspects.add(topic);
      }
    });
    return suspects;
  }
}
