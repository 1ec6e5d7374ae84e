package io.millrace.replication.traffic;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/// The traffic of all partitions that this broker has hosted since the process started. A counter
/// that a monitoring system reads must never fall: what a partition has counted stays when the
/// partition is deleted or moves away.
///
/// A topic's figures are kept under its name for when it comes back. Of topics that are gone only
/// the last [#REMEMBERED] are: an older one begins at zero again, and its figures stay in the sum.
///
/// A monitor; takes partitions' guards inside its own.
public final class TrafficBook {

  /// Topics without a partition here whose figures are kept by name.
  static final int REMEMBERED = 10_000;

  private final Map<String, Topic> topics = new TreeMap<>();

  /// Names of topics without a partition here, the one that left first at the head.
  private final Set<String> gone = new LinkedHashSet<>();

  /// Of topics that are not remembered by name.
  private TrafficTotals forgotten = TrafficTotals.NONE;

  /// Somebody who counts: a partition.
  public interface Source {
    /// Since it began.
    TrafficTotals traffic();
  }

  private static final class Topic {
    final Set<Source> partitions = new LinkedHashSet<>();

    /// Of partitions that have left.
    TrafficTotals left = TrafficTotals.NONE;

    TrafficTotals sum() {
      TrafficTotals sum = left;
      for (Source partition : partitions) {
        sum = sum.plus(partition.traffic());
      }
      return sum;
    }
  }

  /// All figures at one moment.
  ///
  /// @param all of this process, whatever has left
  /// @param byTopic of topics that have partitions here, by name
  public record Reading(TrafficTotals all, Map<String, TrafficTotals> byTopic) {}

  public synchronized void onHosted(String topic, Source partition) {
    gone.remove(topic);
    topics.computeIfAbsent(topic, _ -> new Topic()).partitions.add(partition);
  }

  /// The partition counts nothing any more.
  public synchronized void onLeft(String name, Source partition) {
    Topic topic = topics.get(name);
    if (topic == null || !topic.partitions.remove(partition)) {
      return;
    }
    topic.left = topic.left.plus(partition.traffic());
    if (topic.partitions.isEmpty()) {
      gone.add(name);
      if (gone.size() > REMEMBERED) {
        forget(gone.iterator().next());
      }
    }
  }

  private void forget(String name) {
    gone.remove(name);
    Topic topic = topics.remove(name);
    if (topic != null) {
      forgotten = forgotten.plus(topic.left);
    }
  }

  public Reading read() {
    Map<String, TrafficTotals> byTopic = new LinkedHashMap<>();
    return new Reading(read(byTopic::put), byTopic);
  }

  /// Tells each topic that has partitions here, by name, under the monitor.
  ///
  /// @return the figures of this process, whatever has left
  public synchronized TrafficTotals read(BiConsumer<String, TrafficTotals> eachTopic) {
    TrafficTotals all = forgotten;
    for (Map.Entry<String, Topic> entry : topics.entrySet()) {
      TrafficTotals sum = entry.getValue().sum();
      all = all.plus(sum);
      if (!entry.getValue().partitions.isEmpty()) {
        eachTopic.accept(entry.getKey(), sum);
      }
    }
    return all;
  }
}
