package io.millrace.server.balancer;

import io.millrace.admin.report.RepairStatus;
import io.millrace.admin.report.RepairStatus.Countdown;
import io.millrace.runtime.Clock;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.ClusterImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.jspecify.annotations.Nullable;

/// Times failures and repairs on the active controller. A countdown pauses during an outage, and a
/// new controller continues it from the stored [Countdown]. Decisions use the monotonic clock; the
/// wall clock only dates the status. Confined to the `metadata` loop.
final class RepairClock {
  private static final long MS = 1_000_000;

  /// @param countedNanos the part of the duration outside outages
  private record Age(long nanos, long countedNanos) {}

  private final Clock clock;
  private final Map<Failure, Age> failures = new LinkedHashMap<>();
  private boolean inherited;
  private boolean paused;

  /// When the ages were last advanced.
  private long trackedNanos;

  /// The start of the current series of repairs, and its remaining bytes then; -1 without one.
  private long startBytes = -1;

  private long startNanos;

  RepairClock(Clock clock) {
    this.clock = clock;
  }

  /// Takes over the previous controller's countdowns, unless their brokers have registered again.
  /// Only the first call has an effect.
  void inherit(List<Countdown> stored, ClusterImage cluster) {
    for (Countdown it : inherited ? List.<Countdown>of() : stored) {
      if (it.brokerEpoch() == epochOf(cluster, it.broker())) {
        Uuid directory = it.directory().isEmpty() ? null : Uuid.fromString(it.directory());
        failures.put(
            new Failure(it.broker(), directory), new Age(it.ageMs() * MS, it.countedMs() * MS));
        trackedNanos = clock.nanos();
      }
    }
    inherited = true;
  }

  /// They stop changing at `afterMs`, so that a lasting failure causes no more writes.
  List<Countdown> countdowns(ClusterImage cluster, long afterMs) {
    return failures.entrySet().stream()
        .map(it ->
            new Countdown(
                it.getKey().broker(),
                epochOf(cluster, it.getKey().broker()),
                it.getKey().directory() instanceof Uuid directory ? directory.toString() : "",
                Math.min(afterMs, it.getValue().nanos / MS),
                Math.min(afterMs, it.getValue().countedNanos / MS)))
        .toList();
  }

  private static long epochOf(ClusterImage cluster, int broker) {
    return cluster.broker(broker) instanceof BrokerRegistration it ? it.epoch() : -1;
  }

  /// Called for every change, so that a brief return also restarts the countdown.
  void onCluster(ClusterImage cluster) {
    failures.keySet().removeIf(it -> it.hasEnded(cluster));
  }

  /// Counts down for exactly these failures.
  ///
  /// @param outage pauses the countdowns, because brokers return from an outage one by one
  /// @return those whose countdown has ended; during an outage, those that are as old as `afterMs`
  Set<Failure> track(Set<Failure> current, boolean outage, long afterMs) {
    long elapsed = clock.nanos() - trackedNanos;
    trackedNanos += elapsed;
    failures.keySet().retainAll(current);
    failures.replaceAll(
        (_, age) -> new Age(age.nanos + elapsed, age.countedNanos + (paused ? 0 : elapsed)));
    paused = outage;
    current.forEach(it -> failures.putIfAbsent(it, new Age(0, 0)));
    Set<Failure> due = new HashSet<>();
    failures.forEach((failure, age) -> {
      if (leftNanos(age, afterMs) <= 0) {
        due.add(failure);
      }
    });
    return due;
  }

  /// The time until [#track] has another result; empty if it will have none.
  OptionalLong nanosToNext(long afterMs) {
    return failures.values().stream()
        .mapToLong(it -> leftNanos(it, afterMs))
        .filter(left -> left > 0)
        .map(left -> Math.max(0, left - (clock.nanos() - trackedNanos)))
        .min();
  }

  /// Null if no replica is affected.
  @Nullable RepairStatus status(RepairPlan plan, long afterMs) {
    if (plan.copying == 0 || plan.remainingBytes > startBytes) {
      startBytes = plan.copying == 0 ? -1 : plan.remainingBytes;
      startNanos = clock.nanos();
    }
    if (plan.scheduled + plan.queued + plan.copying == 0 && plan.blocked.isEmpty()) {
      return null;
    }
    long copiedBytes = startBytes - plan.remainingBytes;
    OptionalLong next = nanosToNext(afterMs);
    return new RepairStatus(
        plan.scheduled,
        paused || next.isEmpty() ? -1 : clock.wallMs() + next.getAsLong() / MS,
        plan.queued,
        plan.copying,
        plan.remainingBytes,
        copiedBytes > 0
            ? (long) ((clock.nanos() - startNanos) / 1e6 * plan.remainingBytes / copiedBytes)
            : -1,
        plan.blocked.entrySet().stream()
            .map(it -> new RepairStatus.Blocked(it.getKey(), it.getValue()))
            .toList());
  }

  /// As of [#trackedNanos].
  private long leftNanos(Age age, long afterMs) {
    return afterMs * MS - (paused ? age.nanos : age.countedNanos);
  }
}
