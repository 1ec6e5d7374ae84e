package io.millrace.toolkit.probe;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import org.HdrHistogram.Histogram;

/// The outcome of all checks. Thread-safe.
public final class Measurements {
  public enum Operation {
    PRODUCE,
    CONSUME,
    COMMIT;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// @param broker the leader or coordinator when the check was due; -1 if there was none
  public record Target(int broker, Operation operation) {}

  public record Count(long checks, long failed) {
    Count plus(Count other) {
      return new Count(checks + other.checks, failed + other.failed);
    }
  }

  /// @param unavailableSeconds the time during which at least one failing check was waiting
  /// @param missing acknowledged records that the consumer did not get
  /// @param latencyMicros from each record's due time to its consumer
  public record Snapshot(
      SortedMap<Target, Count> counts,
      double unavailableSeconds,
      long missing,
      Histogram latencyMicros) {
    public Count total() {
      return counts.values().stream().reduce(new Count(0, 0), Count::plus);
    }
  }

  final class Check {
    private final Target target;
    private final long dueNs;
    private final boolean isCounted = isMeasuring;
    private volatile boolean passed;

    private Check(Target target, long dueNs) {
      this.target = target;
      this.dueNs = dueNs;
    }

    void succeed(long nowNs) {
      passed = nowNs - dueNs <= maxDelayNs;
      if (isCounted && target.operation == Operation.CONSUME) {
        recordLatency(nowNs - dueNs);
      }
    }
  }

  private final long maxDelayNs;
  private final ArrayDeque<Check> open = new ArrayDeque<>();
  private final SortedMap<Target, Count> counts =
      new TreeMap<>(Comparator.comparing(Target::broker).thenComparing(Target::operation));
  private final Histogram latencyMicros = new Histogram(3);
  private boolean isMeasuring;
  private long unavailableNs;
  private long unavailableUntilNs;
  private long missing;
  private volatile List<Integer> uncovered = List.of();

  public Measurements(Duration maxDelay) {
    maxDelayNs = maxDelay.toNanos();
    addBroker(-1);
  }

  /// Starts a broker's counts at 0. Prometheus' `rate` misses what precedes a series' first sample,
  /// which would be the whole first outage.
  synchronized void addBroker(int broker) {
    for (Operation operation : Operation.values()) {
      counts.putIfAbsent(new Target(broker, operation), new Count(0, 0));
    }
  }

  /// Counts a time before [#start] in which the cluster was unreachable, as failed checks.
  public synchronized void onUnreachable(Duration time, Duration interval) {
    long checks = Math.max(1, time.dividedBy(interval));
    for (Operation operation : Operation.values()) {
      counts.merge(new Target(-1, operation), new Count(checks, checks), Count::plus);
    }
    unavailableNs += time.toNanos();
  }

  /// Earlier checks only warm the clients up.
  synchronized void start(long nowNs) {
    isMeasuring = true;
    unavailableUntilNs = nowNs;
  }

  /// @param dueNs not before that of an earlier call
  synchronized Check begin(int broker, Operation operation, long dueNs) {
    var check = new Check(new Target(broker, operation), dueNs);
    if (check.isCounted) {
      open.add(check);
    }
    return check;
  }

  /// Counts the checks whose allowed delay has passed. During an outage, all fail except those of
  /// its last moments, so their allowed delays together cover exactly the outage.
  synchronized void settle(long nowNs) {
    while (open.peek() instanceof Check check && nowNs - check.dueNs > maxDelayNs) {
      open.remove();
      boolean failed = !check.passed;
      counts.merge(check.target, new Count(1, failed ? 1 : 0), Count::plus);
      if (failed) {
        long endNs = check.dueNs + maxDelayNs;
        unavailableNs += Math.min(maxDelayNs, endNs - unavailableUntilNs);
        unavailableUntilNs = endNs;
      }
    }
  }

  private synchronized void recordLatency(long nanos) {
    latencyMicros.recordValue(Math.max(0, nanos / 1_000));
  }

  synchronized void onMissing() {
    missing++;
  }

  public synchronized Snapshot snapshot() {
    return new Snapshot(new TreeMap<>(counts), unavailableNs / 1e9, missing, latencyMicros.copy());
  }

  void setUncoveredBrokers(List<Integer> brokers) {
    uncovered = brokers;
  }

  /// The brokers that lead none of the topic's partitions, and so get no write or read.
  public List<Integer> uncoveredBrokers() {
    return uncovered;
  }
}
