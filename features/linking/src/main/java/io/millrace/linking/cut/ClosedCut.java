package io.millrace.linking.cut;

import io.millrace.runtime.Invariant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.Nullable;

/// Computes the highest cut that splits no transaction, from the mirrored logs and the source's
/// `__transaction_state` and `__consumer_offsets`, each read at its own pace.
///
/// A committed transaction is kept if:
///
/// 1. Its PrepareCommit record and its marker in each listed partition have been read.
/// 2. All its records lie below the cut. Its markers need not, because a failover writes them
///    again.
/// 3. Its group offsets lie at or below the stable offsets, so that its input is kept too.
/// 4. All earlier commits of its coordinator are kept, which include those of its producer.
///
/// Each log is cut before the first COMMIT marker of any other transaction. Rule 2 in
/// `__consumer_offsets` orders the transactions of a group. The cut never moves back.
///
/// After the first read or a gap, some transactions are known only in part. [CutAudit] finds and
/// exempts them. The cut is *established* once it has passed end offsets requested after that.
public final class ClosedCut {

  private final Map<TopicPartition, TrackedLog> logs = new LinkedHashMap<>();
  private final Map<CommittedOffset.Key, CommittedOffset> groupOffsets = new LinkedHashMap<>();

  /// The logs with new events or pending transactions. The cut cannot move in the others.
  private final Set<TrackedLog> unsettled = new LinkedHashSet<>();

  /// Of the last snapshot; null if the cut may have moved since.
  private @Nullable Map<TopicPartition, PartitionCut> cuts;

  private final Set<String> topics = new TreeSet<>();
  private final Set<String> untrackedTopics;
  private final MarkerMatcher matcher;
  private boolean established;
  private @Nullable Map<TopicPartition, Long> establishedAt;
  private @Nullable CutAudit audit;

  public ClosedCut(CutSnapshot from) {
    from.partitions()
        .forEach((partition, cut) -> logs.put(partition, new TrackedLog(partition, cut)));
    from.groupOffsets().forEach(offset -> groupOffsets.put(offset.key(), offset));
    untrackedTopics = new TreeSet<>(from.guarantee().untrackedTopics());
    matcher = new MarkerMatcher(from.guarantee().uncertain());
    established = from.guarantee().established();
    logs.values().forEach(log -> log.incomplete = !established);
    unsettled.addAll(logs.values());
    logs.keySet().forEach(partition -> topics.add(partition.topic()));
  }

  /// Adds a log. The internal topics that exist must be added before the first [#append].
  ///
  /// @param offset a last stable offset of that log
  public void track(TopicPartition partition, long offset) {
    TrackedLog log = new TrackedLog(partition, PartitionCut.at(offset));
    Invariant.check(logs.put(partition, log) == null, "a log is tracked once");
    unsettled.add(log);
    topics.add(partition.topic());
    untrackedTopics.remove(partition.topic());
    audit = null;
    if (offset > 0 || !Topic.isInternal(partition.topic())) {
      onIncomplete(log);
    }
  }

  public Set<TopicPartition> partitions() {
    return Collections.unmodifiableSet(logs.keySet());
  }

  public Set<String> topics() {
    return Collections.unmodifiableSet(topics);
  }

  /// The next offset to read in each log.
  public Map<TopicPartition, Long> positions() {
    Map<TopicPartition, Long> positions = new LinkedHashMap<>();
    logs.forEach((partition, log) -> positions.put(partition, log.position));
    return positions;
  }

  /// -1 if the log is not tracked.
  public long position(TopicPartition partition) {
    return logs.get(partition) instanceof TrackedLog log ? log.position : -1;
  }

  /// Takes the events from a log's position up to `nextOffset`.
  public void append(TopicPartition partition, List<LogEvent> events, long nextOffset, long nowMs) {
    TrackedLog log = Objects.requireNonNull(logs.get(partition));
    if (!events.isEmpty() || nextOffset > log.position) {
      unsettled.add(log);
    }
    for (LogEvent event : events) {
      Invariant.check(event.offset() >= log.position, "an event is read once");
      replay(log, event, nowMs);
    }
    log.position = Math.max(log.position, nextOffset);
  }

  private void replay(TrackedLog log, LogEvent event, long nowMs) {
    switch (event) {
      case LogEvent.Data data -> log.onData(data.offset(), data.producerId());
      case LogEvent.Marker marker -> {
        Part part = log.onMarker(marker, nowMs);
        if (marker.commit() && marker.offset() >= log.cut) {
          matcher.onMarker(marker.producer(), part);
        }
      }
      case LogEvent.OffsetCommit commit -> {
        if (commit.producerId() >= 0) {
          log.onData(commit.offset(), commit.producerId()).groupOffsets.add(commit.value());
        } else if (commit.offset() >= log.cut) {
          log.onPlainOffsetCommit(commit, nowMs);
        }
      }
      case LogEvent.PrepareCommit prepare -> {
        // A coordinator writes the record again if its first attempt timed out.
        if (log.completing.putIfAbsent(prepare.transactionalId(), prepare.offset()) == null) {
          onPrepareCommit(log, prepare);
        }
      }
      case LogEvent.OtherState state -> log.completing.remove(state.transactionalId());
      case LogEvent.Gap gap -> {
        if (gap.offset() >= log.stableOffset) {
          log.onGap();
          onIncomplete(log);
        }
      }
    }
  }

  private void onPrepareCommit(TrackedLog stateLog, LogEvent.PrepareCommit prepare) {
    List<TrackedLog> tracked = new ArrayList<>();
    List<String> untracked = new ArrayList<>();
    for (TopicPartition partition : prepare.partitions()) {
      if (Topic.isInternal(partition.topic()) && !logs.containsKey(partition)) {
        track(partition, 0);
      }
      TrackedLog log = logs.get(partition);
      if (log == null) {
        untracked.add(partition.topic());
      } else {
        tracked.add(log);
      }
    }
    if (tracked.stream().anyMatch(log -> !Topic.isInternal(log.partition.topic()))) {
      untrackedTopics.addAll(untracked);
    }
    Commit commit = new Commit(prepare);
    stateLog.commits.add(commit);
    matcher.onCommit(commit, stateLog, tracked);
  }

  private void onIncomplete(TrackedLog log) {
    log.incomplete = true;
    if (log.partition.topic().equals(Topic.TRANSACTION_STATE_TOPIC_NAME)) {
      logs.values().forEach(each -> each.incomplete = true);
    }
    established = false;
    establishedAt = null;
    audit = null;
  }

  /// Moves the cut as far as the events so far allow.
  public void advance() {
    applyRules();
    if (audit != null && audit.isDone()) {
      finish(audit);
      audit = null;
    }
    if (establishedAt != null
        && CutAudit.reached(logs.values(), establishedAt, log -> log.stableOffset)) {
      established = true;
      establishedAt = null;
      logs.values().forEach(log -> log.incomplete = false);
    }
  }

  private void applyRules() {
    if (!unsettled.isEmpty()) {
      List<TrackedLog> changed = List.copyOf(unsettled);
      unsettled.removeIf(log -> log.pending() == 0);
      CutRules.apply(logs, changed, this::applyGroupOffsets);
      cuts = null;
    }
  }

  private void applyGroupOffsets(Part part) {
    for (CommittedOffset offset : part.groupOffsets) {
      if (offset.offset() < 0) {
        groupOffsets.remove(offset.key());
      } else if (part.producerId >= 0 || groupOffsets.containsKey(offset.key())) {
        groupOffsets.put(offset.key(), offset);
      }
    }
  }

  /// Begins an audit if one is useful. Returns it while it needs the source's end offsets.
  public @Nullable CutAudit auditAwaitingEndOffsets() {
    if (audit == null && (!established || isBlocked() || !matcher.uncertain().isEmpty())) {
      audit = new CutAudit(logs.values(), established);
      matcher.resetActivity();
    }
    return audit != null && audit.awaitsEndOffsets() ? audit : null;
  }

  private void finish(CutAudit done) {
    if (!hasPassed(done.positions)) {
      matcher.abandonBelow(done.positions);
      for (TrackedLog log : logs.values()) {
        log.exemptBelow(done.positions.getOrDefault(log.partition, 0L));
        log.commits.stream()
            .filter(commit -> matcher.isExempt(commit.record.producer()))
            .forEach(Commit::exempt);
      }
      established = false;
      establishedAt = done.firstEnds;
      applyRules();
    } else if (done.beganEstablished) {
      matcher.confirmIdleProducers();
    } else if (!established && establishedAt == null) {
      establishedAt = done.firstEnds;
    }
  }

  /// Whether a commit that was read is not in the cut.
  public boolean isBlocked() {
    return unsettled.stream().anyMatch(log -> log.cut < log.position);
  }

  boolean hasPassed(Map<TopicPartition, Long> offsets) {
    return CutAudit.reached(logs.values(), offsets, log -> log.cut);
  }

  /// The number of commits and parts in memory.
  public int pending() {
    return unsettled.stream().mapToInt(TrackedLog::pending).sum();
  }

  /// The longest time for which a marker has been holding back the cut.
  public long blockedMs(long nowMs) {
    return unsettled.stream().mapToLong(log -> log.blockedMs(nowMs)).max().orElse(0);
  }

  /// Advances the cut and returns it.
  public CutSnapshot snapshot() {
    advance();
    if (cuts == null) {
      Map<TopicPartition, PartitionCut> partitions = new LinkedHashMap<>();
      logs.forEach((partition, log) -> partitions.put(partition, log.snapshot()));
      cuts = partitions;
    }
    return new CutSnapshot(
        cuts,
        List.copyOf(groupOffsets.values()),
        new CutSnapshot.Guarantee(established, matcher.uncertain(), List.copyOf(untrackedTopics)));
  }
}
