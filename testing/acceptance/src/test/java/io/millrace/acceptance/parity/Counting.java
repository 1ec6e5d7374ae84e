package io.millrace.acceptance.parity;

import io.millrace.acceptance.parity.Counts.Key;
import io.millrace.acceptance.parity.Counts.Metric;
import io.millrace.acceptance.parity.GroupSpec.Restarts;
import io.millrace.acceptance.parity.Observation.Kind;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Turns a [History] into [Counts]. Harm to a record belongs to the event during which it was sent,
/// and an error or a replay to the event during which it happened.
final class Counting {
  private static final long NEVER = Long.MAX_VALUE;

  /// A rebalance can last until the next heartbeat of each member.
  private static final long HEARTBEAT_INTERVAL_MS = 3_000;

  private static final Pattern OTHER_ASSIGNOR =
      Pattern.compile("(?i)inconsistent_?group_?protocol");

  private record StalledSecond(String client, long second) {}

  private final History history;
  private final List<GroupSpec> groups;
  private final List<Observation> observations;
  private final Counts counts = new Counts();
  private final Set<StalledSecond> stalled = new HashSet<>();
  private final Map<String, Long> lastRebalanceErrorMs = new HashMap<>();

  // By the value of a record.
  private final Map<String, Observation> sent = new HashMap<>();
  private final Map<String, Observation> outcomes = new HashMap<>();
  private final Set<String> storedValues = new HashSet<>();

  private Counting(History history, List<GroupSpec> groups) {
    this.history = history;
    this.groups = groups;
    observations =
        history.observations().stream()
            .sorted(Comparator.comparingLong(Observation::timeMs))
            .toList();
  }

  static Counts count(History history, List<GroupSpec> groups) {
    var counting = new Counting(history, groups);
    counting.observations.forEach(counting::index);
    counting.countStoredRecords();
    counting.sent.values().forEach(counting::countOutcome);
    groups.forEach(counting::countDeliveries);
    return counting.counts.endingAfter(history.eventStartsMs().size());
  }

  private void index(Observation it) {
    switch (it.kind()) {
      case SENT -> sent.put(it.detail(), it);
      case ACKED, ABORTED, FAILED -> outcomes.putIfAbsent(it.detail(), it);
      case ERROR -> {
        if (isRefusedAssignor(it)) {
          // The client tries again within this interval. Its wait is not counted.
          for (long ms = 0; ms <= HEARTBEAT_INTERVAL_MS; ms += 1000) {
            stalled.add(new StalledSecond(it.client(), (it.timeMs() + ms) / 1000));
          }
        } else {
          countError(it);
        }
      }
      case READ, DONE -> {}
    }
  }

  /// Kafka's coordinator stores only the selected assignor. Once it has reloaded the group, it
  /// refuses another one until the former member expires. Both brokers do so, and the length of
  /// their shutdowns decides whether a restarting member comes before or after the reload.
  private boolean isRefusedAssignor(Observation error) {
    return OTHER_ASSIGNOR.matcher(error.detail()).find()
        && groups.stream()
            .anyMatch(
                it -> it.name().equals(error.client()) && it.restarts() == Restarts.NEW_ASSIGNOR);
  }

  /// Each commit of a cooperative Java consumer fails during a rebalance, so their number only
  /// shows when the other member's heartbeat was due.
  private void countError(Observation error) {
    if (error.detail().contains("RebalanceInProgressException")) {
      Long lastMs = lastRebalanceErrorMs.get(error.client());
      if (lastMs != null && error.timeMs() - lastMs < HEARTBEAT_INTERVAL_MS) {
        return;
      }
      lastRebalanceErrorMs.put(error.client(), error.timeMs());
    }
    add(error.timeMs(), error.client(), Metric.ERRORS);
  }

  private void countStoredRecords() {
    Map<String, Long> highest = new HashMap<>();
    for (StoredRecord record : history.stored()) {
      long sentMs = sentMs(record);
      String sequence = record.partition() + " " + record.producer();
      if (!storedValues.add(record.value()) || hasOutcome(record.value(), Kind.ABORTED)) {
        add(sentMs, record.producer(), Metric.DUPLICATED);
      } else if (highest.merge(sequence, record.number(), Math::max) > record.number()) {
        add(sentMs, record.producer(), Metric.REORDERED);
      }
    }
  }

  private void countOutcome(Observation send) {
    Observation outcome = outcomes.get(send.detail());
    stall(send.client(), send.timeMs(), progressMs(outcome));
    if (outcome == null) {
      add(send.timeMs(), send.client(), Metric.ERRORS);
    } else if (outcome.kind() == Kind.ACKED && !storedValues.contains(send.detail())) {
      add(send.timeMs(), send.client(), Metric.LOST);
    }
  }

  /// Giving up is no progress: that wait lasts until the producer's next acknowledgement.
  private long progressMs(@Nullable Observation outcome) {
    if (outcome == null) {
      return history.endMs();
    }
    if (outcome.kind() != Kind.FAILED) {
      return outcome.timeMs();
    }
    return observed(outcome.client(), Kind.ACKED)
        .mapToLong(Observation::timeMs)
        .filter(timeMs -> timeMs >= outcome.timeMs())
        .findFirst()
        .orElse(history.endMs());
  }

  private void countDeliveries(GroupSpec group) {
    Map<StoredRecord, Long> deliveredMs = new HashMap<>();
    for (Observation read : observed(group.name(), Kind.READ).toList()) {
      boolean again =
          deliveredMs.putIfAbsent(StoredRecord.parse(read.detail()), read.timeMs()) != null;
      if (again && !group.replaysByDesign()) {
        add(read.timeMs(), group.name(), Metric.REPLAYED);
      }
    }
    // Skipping is no faster than reading: a record waits until the group has passed its offset.
    Map<String, Long> passedMs = new HashMap<>();
    for (StoredRecord record : history.stored().reversed()) {
      Long readMs = deliveredMs.remove(record);
      if (group.mayOverlook(record)) {
        continue;
      }
      if (readMs != null) {
        passedMs.merge(record.partition(), readMs, Math::min);
      } else if (!group.skipsByDesign()
          && !(group.fromEnd() && history.eventAt(sentMs(record)) == 0)) {
        add(sentMs(record), group.name(), Metric.SKIPPED);
        if (!group.fromEnd()) {
          passedMs.putIfAbsent(record.partition(), NEVER);
        }
      }
      if (hasOutcome(record.value(), Kind.ACKED) && passedMs.containsKey(record.partition())) {
        long passed = passedMs.get(record.partition());
        long untilMs = passed == NEVER ? history.endMs() : passed;
        long ackedMs = outcomes.get(record.value()).timeMs();
        stall(group.name(), ackedMs + group.processingDelayMs(), untilMs);
      }
    }
    // A record without an outcome can have been stored after the final read.
    deliveredMs.keySet().stream()
        .filter(record -> outcomes.containsKey(record.value()))
        .forEach(record -> add(sentMs(record), group.name(), Metric.LOST));
  }

  private Stream<Observation> observed(String client, Kind kind) {
    return observations.stream().filter(it -> it.kind() == kind && it.client().equals(client));
  }

  /// Counts each second of the clock that lies wholly in a wait, once per client.
  private void stall(String client, long fromMs, long untilMs) {
    for (long second = Math.ceilDiv(fromMs, 1000); second < untilMs / 1000; second++) {
      if (history.eventAt(second * 1000) > 0 && stalled.add(new StalledSecond(client, second))) {
        add(second * 1000, client, Metric.STALLED_SECONDS);
      }
    }
  }

  private boolean hasOutcome(String value, Kind kind) {
    return outcomes.containsKey(value) && outcomes.get(value).kind() == kind;
  }

  private long sentMs(StoredRecord record) {
    Observation send = sent.get(record.value());
    if (send == null) {
      throw new AssertionError("no producer sent the record " + record);
    }
    return send.timeMs();
  }

  private void add(long timeMs, String client, Metric metric) {
    counts.add(new Key(history.eventAt(timeMs), client, metric), 1);
  }
}
