package io.millrace.admin.group;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.SequencedMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/// Estimates when the records arrived that groups read next, without reading them. Earlier samples
/// of the end offsets usually suffice. Otherwise, as after a restart, it bisects the leader's time
/// index. Confined to one thread.
public final class Arrivals {
  /// The tolerance of views that refresh every few seconds.
  public static final long INTERACTIVE_TOLERANCE_MS = 5_000;

  /// Per round. A lookup can cost its leader a read from the disk or the remote store.
  static final int MAX_LOOKUPS = 200;

  /// One record usually takes up to nine. A later update continues with the rest.
  private static final int MAX_ROUNDS = 27;

  /// The leaders' time indexes.
  @FunctionalInterface
  public interface TimeIndex {
    /// @return the offset of the first record at or after each time, or -1 if there is none;
    ///   without the partitions whose leader did not respond
    CompletableFuture<Map<TopicPartition, Long>> firstSince(Map<TopicPartition, Long> timesMs);
  }

  /// A record that has not been read.
  public record Waiting(TopicPartition partition, long offset) {}

  private final TimeIndex index;
  private final Map<TopicPartition, OffsetHistory> histories = new HashMap<>();
  private CompletableFuture<Void> lookups = CompletableFuture.completedFuture(null);

  /// The partitions that may need a lookup, and their unread records.
  private final SequencedMap<TopicPartition, NavigableSet<Long>> pending = new LinkedHashMap<>();

  public Arrivals(TimeIndex index) {
    this.index = index;
  }

  /// Samples the end offsets, and looks up the ages that remain uncertain.
  ///
  /// @param snapshot has all groups of interest; other partitions are forgotten
  /// @param toleranceMs the longest gap between samples that is interpolated for a recent record
  /// @return completes when the lookups have ended
  public CompletableFuture<Void> update(LagSnapshot snapshot, long nowMs, long toleranceMs) {
    Map<TopicPartition, NavigableSet<Long>> unread = new LinkedHashMap<>();
    snapshot
        .unread()
        .forEach(it -> unread.computeIfAbsent(it.partition, _ -> new TreeSet<>()).add(it.offset));
    histories.keySet().retainAll(GroupSnapshot.partitions(snapshot.groups()));
    snapshot
        .ranges()
        .forEach((partition, range) ->
            history(partition)
                .sample(
                    range.end(),
                    nowMs,
                    unread.getOrDefault(partition, Collections.emptyNavigableSet())));
    // Those that the last update did not reach come first, so that busy groups cannot starve them.
    pending.keySet().retainAll(unread.keySet());
    pending.putAll(unread);
    if (lookups.isDone()) {
      lookups = lookUp(MAX_ROUNDS, toleranceMs);
    }
    return lookups;
  }

  /// Adds the arrival times that are known now.
  public LagSnapshot addTo(LagSnapshot snapshot, long toleranceMs) {
    List<LagSnapshot.Arrival> known = new ArrayList<>();
    for (Waiting unread : snapshot.unread()) {
      if (histories.get(unread.partition) instanceof OffsetHistory history
          && history.arrivalMs(unread.offset, toleranceMs) instanceof Long timeMs) {
        known.add(new LagSnapshot.Arrival(unread.partition, unread.offset, timeMs));
      }
    }
    return snapshot.withArrivals(known);
  }

  private CompletableFuture<Void> lookUp(int rounds, long toleranceMs) {
    Map<TopicPartition, Long> timesMs = nextLookups(toleranceMs);
    if (rounds == 0 || timesMs.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    return index
        .firstSince(timesMs)
        .thenCompose(offsets -> {
          timesMs.forEach((partition, timeMs) -> {
            if (offsets.get(partition) instanceof Long first) {
              history(partition).onLookup(timeMs, first);
            } else {
              pending.remove(partition);
            }
          });
          return lookUp(rounds - 1, toleranceMs);
        });
  }

  private Map<TopicPartition, Long> nextLookups(long toleranceMs) {
    Map<TopicPartition, Long> timesMs = new LinkedHashMap<>();
    for (var it = pending.entrySet().iterator(); it.hasNext() && timesMs.size() < MAX_LOOKUPS; ) {
      var unread = it.next();
      OffsetHistory history = history(unread.getKey());
      unread.getValue().stream()
          .flatMap(offset -> Stream.ofNullable(history.nextLookupMs(offset, toleranceMs)))
          .findFirst()
          .ifPresentOrElse(timeMs -> timesMs.put(unread.getKey(), timeMs), it::remove);
    }
    return timesMs;
  }

  private OffsetHistory history(TopicPartition partition) {
    return histories.computeIfAbsent(partition, _ -> new OffsetHistory());
  }
}
