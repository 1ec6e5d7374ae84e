package io.millrace.management.metrics.group;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;

/// How old the records are that groups read next, from an [EndHistory] of each partition.
///
/// A new coordinator has no history. It asks the leaders' time indexes, or a group that is days
/// behind would seem to keep up after each restart. A monitor.
final class RecordAges {

  /// Of one scrape. A question can cost its leader a read from the disk or the remote store.
  static final int MOST_ASKED = 200;

  /// As [PartitionEnds#findSince].
  private final BiConsumer<Map<TopicPartition, Long>, Consumer<Map<TopicPartition, Place>>> index;

  private final Map<TopicPartition, EndHistory> histories = new HashMap<>();
  private boolean asking;
  private long lookedMs;

  RecordAges(BiConsumer<Map<TopicPartition, Long>, Consumer<Map<TopicPartition, Place>>> index) {
    this.index = index;
  }

  /// Takes the ends of this moment, and goes back as far as the groups need.
  ///
  /// @param wanted the lowest commit of each partition that has one
  /// @param ends of those that somebody has answered for
  /// @param then runs once, on any thread
  void look(
      Map<TopicPartition, Long> wanted, Map<TopicPartition, Long> ends, long nowMs, Runnable then) {
    if (note(wanted, ends, nowMs)) {
      stepBack(wanted, ends.keySet(), then);
    } else {
      then.run();
    }
  }

  /// At the last look.
  synchronized long ageMs(TopicPartition partition, long offset) {
    EndHistory history = histories.get(partition);
    return history == null ? 0 : history.ageMs(offset, lookedMs);
  }

  /// @return whether the caller may ask: nobody else does
  private synchronized boolean note(
      Map<TopicPartition, Long> wanted, Map<TopicPartition, Long> ends, long nowMs) {
    lookedMs = nowMs;
    histories.keySet().retainAll(wanted.keySet());
    ends.forEach((partition, end) ->
        histories.computeIfAbsent(partition, _ -> new EndHistory()).note(end, nowMs));
    boolean free = !asking;
    asking = true;
    return free;
  }

  /// Goes on with those that have answered; the others are asked at the next scrape.
  private void stepBack(
      Map<TopicPartition, Long> wanted, Set<TopicPartition> among, Runnable then) {
    Map<TopicPartition, Long> timesMs = questions(wanted, among);
    if (timesMs.isEmpty()) {
      then.run();
      return;
    }
    index.accept(
        timesMs,
        answers -> {
          take(timesMs, answers);
          stepBack(wanted, answers.keySet(), then);
        });
  }

  private synchronized Map<TopicPartition, Long> questions(
      Map<TopicPartition, Long> wanted, Set<TopicPartition> among) {
    Map<TopicPartition, Long> timesMs = new LinkedHashMap<>();
    for (TopicPartition partition : among) {
      EndHistory history = histories.get(partition);
      Long offset = wanted.get(partition);
      if (history != null && offset != null && timesMs.size() < MOST_ASKED) {
        history.stepBack(offset, lookedMs).ifPresent(ms -> timesMs.put(partition, ms));
      }
    }
    asking = !timesMs.isEmpty();
    return timesMs;
  }

  private synchronized void take(
      Map<TopicPartition, Long> timesMs, Map<TopicPartition, Place> answers) {
    timesMs.forEach((partition, askedMs) -> {
      EndHistory history = histories.get(partition);
      Place first = answers.get(partition);
      if (history != null && first != null) {
        history.noteEarlier(askedMs, first);
      }
    });
  }
}
