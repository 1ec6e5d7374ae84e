package io.millrace.server.balancer;

import io.millrace.admin.report.RepairStatus;
import io.millrace.runtime.Clock;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.image.ClusterImage;
import org.jspecify.annotations.Nullable;

/// Times failures and repairs on the active controller, whose successor starts again. Decisions use
/// the monotonic clock; the wall clock only dates the status. Confined to the `metadata` loop.
final class RepairClock {
  private record Since(long nanos, long wallMs) {}

  private final Clock clock;
  private final Map<Failure, Since> failures = new LinkedHashMap<>();

  /// The start of the current series of repairs, and its remaining bytes then; -1 without one.
  private long startBytes = -1;

  private long startNanos;

  RepairClock(Clock clock) {
    this.clock = clock;
  }

  /// Called for every change, so that a brief return also restarts the countdown.
  void onCluster(ClusterImage cluster) {
    failures.keySet().removeIf(it -> it.hasEnded(cluster));
  }

  /// Counts down for exactly these failures.
  ///
  /// @return those that have lasted for `afterMs`
  Set<Failure> track(Set<Failure> current, long afterMs) {
    failures.keySet().retainAll(current);
    current.forEach(it -> failures.putIfAbsent(it, new Since(clock.nanos(), clock.wallMs())));
    Set<Failure> lost = new HashSet<>(current);
    lost.removeIf(it -> leftNanos(Objects.requireNonNull(failures.get(it)), afterMs) > 0);
    return lost;
  }

  /// The time until the next countdown ends, and at most `limitNanos`.
  long nanosToNextLoss(long afterMs, long limitNanos) {
    return Math.min(limitNanos, next(afterMs).map(it -> leftNanos(it, afterMs)).orElse(limitNanos));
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
    return new RepairStatus(
        plan.scheduled,
        next(afterMs).map(it -> it.wallMs + afterMs).orElse(-1L),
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

  private Optional<Since> next(long afterMs) {
    return failures.values().stream().filter(it -> leftNanos(it, afterMs) > 0).findFirst();
  }

  private long leftNanos(Since since, long afterMs) {
    return since.nanos + afterMs * 1_000_000 - clock.nanos();
  }
}
