package io.millrace.linking.cut;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Matches COMMIT markers with PrepareCommit records, which arrive in any order.
///
/// A marker names only a producer id and epoch. Since KIP-890 these identify one transaction. Older
/// clients reuse an epoch, so their transactions are counted: in each partition, the n-th COMMIT
/// marker that follows records belongs to the n-th PrepareCommit that lists the partition.
///
/// The count is *uncertain* if reading began in the middle of the producer's work, or after a
/// marker without records, which may be a retry or an empty part. It becomes certain again when the
/// producer commits nothing during one [CutAudit].
final class MarkerMatcher {

  private record Key(ProducerEpoch producer, TopicPartition partition) {}

  private record Awaited(Commit commit, TopicPartition stateLog) {}

  private static final class Doubt {
    @Nullable String transactionalId;
    boolean active = true;

    /// Counting has stopped, because a wrong count can hold back the cut for all producers.
    boolean exempt;
  }

  private final Map<Key, ArrayDeque<Part>> markers = new LinkedHashMap<>();
  private final Map<Key, ArrayDeque<Awaited>> awaited = new LinkedHashMap<>();
  private final Map<ProducerEpoch, Doubt> doubts = new LinkedHashMap<>();

  MarkerMatcher(List<CutSnapshot.Uncertain> uncertain) {
    uncertain.forEach(each -> doubt(each.producer()).transactionalId = each.transactionalId());
  }

  /// @param part null for a marker without records
  void onMarker(ProducerEpoch producer, @Nullable Part part) {
    if (part == null || part.log.incomplete || doubts.containsKey(producer)) {
      doubt(producer);
    }
    if (part == null || part.state == Part.State.KEPT) {
      return;
    }
    Key key = new Key(producer, part.log.partition);
    Awaited match = poll(awaited, key);
    if (match != null) {
      match.commit.missingMarkers--;
      attach(match.commit, part);
    } else if (isExempt(producer)) {
      part.state = Part.State.KEPT;
    } else {
      markers.computeIfAbsent(key, _ -> new ArrayDeque<>()).add(part);
    }
  }

  void onCommit(Commit commit, TrackedLog stateLog, List<TrackedLog> logs) {
    ProducerEpoch producer = commit.record.producer();
    if (doubts.containsKey(producer) || logs.stream().anyMatch(log -> log.incomplete)) {
      doubt(commit);
    }
    if (isExempt(producer)) {
      return;
    }
    for (TrackedLog log : logs) {
      Key key = new Key(producer, log.partition);
      Part part = poll(markers, key);
      if (part == null) {
        commit.missingMarkers++;
        awaited
            .computeIfAbsent(key, _ -> new ArrayDeque<>())
            .add(new Awaited(commit, stateLog.partition));
      } else {
        attach(commit, part);
      }
    }
  }

  private void attach(Commit commit, Part part) {
    commit.parts.add(part);
    if (doubts.containsKey(commit.record.producer())) {
      doubt(commit);
    }
  }

  private static <T> @Nullable T poll(Map<Key, ArrayDeque<T>> queues, Key key) {
    ArrayDeque<T> queue = queues.get(key);
    if (queue != null && queue.size() == 1) {
      queues.remove(key);
    }
    return queue == null ? null : queue.poll();
  }

  private void doubt(Commit commit) {
    if (commit.record.reusesEpoch()) {
      doubt(commit.record.producer()).transactionalId = commit.record.transactionalId();
    } else {
      doubts.remove(commit.record.producer());
    }
  }

  private Doubt doubt(ProducerEpoch producer) {
    Doubt doubt = doubts.computeIfAbsent(producer, _ -> new Doubt());
    doubt.active = true;
    return doubt;
  }

  boolean isExempt(ProducerEpoch producer) {
    Doubt doubt = doubts.get(producer);
    return doubt != null && doubt.exempt;
  }

  /// Stops waiting for the counterparts of everything below these offsets, and stops counting for
  /// uncertain producers.
  void abandonBelow(Map<TopicPartition, Long> offsets) {
    doubts.values().forEach(doubt -> doubt.exempt = doubt.transactionalId != null);
    markers.forEach((key, queue) -> {
      long limit = offsets.getOrDefault(key.partition, 0L);
      while (!queue.isEmpty()
          && (isExempt(key.producer) || queue.getFirst().markerOffset < limit)) {
        queue.removeFirst().state = Part.State.KEPT;
        doubt(key.producer);
      }
    });
    awaited.forEach((key, queue) -> {
      long limit = offsets.getOrDefault(queue.getFirst().stateLog, 0L);
      while (!queue.isEmpty()
          && (isExempt(key.producer) || queue.getFirst().commit.record.offset() < limit)) {
        Commit commit = queue.removeFirst().commit;
        commit.missingMarkers--;
        doubt(commit);
      }
    });
    markers.values().removeIf(ArrayDeque::isEmpty);
    awaited.values().removeIf(ArrayDeque::isEmpty);
  }

  void resetActivity() {
    doubts.values().forEach(doubt -> doubt.active = false);
  }

  void confirmIdleProducers() {
    doubts.values().removeIf(doubt -> !doubt.active);
  }

  List<CutSnapshot.Uncertain> uncertain() {
    return doubts.entrySet().stream()
        .map(entry -> new CutSnapshot.Uncertain(entry.getKey(), entry.getValue().transactionalId))
        .toList();
  }
}
