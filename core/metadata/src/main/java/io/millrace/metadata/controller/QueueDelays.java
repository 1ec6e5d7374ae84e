package io.millrace.metadata.controller;

import com.yammer.metrics.core.MetricsRegistry;
import io.millrace.runtime.Clock;
import java.util.Optional;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.controller.metrics.QuorumControllerMetrics;

/// Kafka's controller metrics, which also tell whether its event queue has been slow. Any thread.
///
/// An overloaded controller hears brokers late, and fencing them would add to its work.
final class QueueDelays extends QuorumControllerMetrics {

  /// An active controller handles an event at least every eighth of a session, and each heartbeat.
  private static final long SLOW_MS = 1_000;

  /// The backlog of brokers and connections outlasts that of the queue.
  private static final long RECOVERY_NANOS = 9_000_000_000L;

  private final Clock clock;
  private volatile long lastEventNanos;
  private volatile long slowUntilNanos;

  QueueDelays(MetricsRegistry registry, Time time, int sessionTimeoutMs, Clock clock) {
    super(Optional.of(registry), time, sessionTimeoutMs);
    this.clock = clock;
    this.lastEventNanos = clock.nanos();
    this.slowUntilNanos = lastEventNanos;
  }

  @Override
  public void updateEventQueueTime(long durationMs) {
    super.updateEventQueueTime(durationMs);
    observe(durationMs);
  }

  @Override
  public void updateEventQueueProcessingTime(long durationMs) {
    super.updateEventQueueProcessingTime(durationMs);
    lastEventNanos = clock.nanos();
  }

  /// Whether the queue stands still, or has recently kept an event waiting. Only meaningful on the
  /// active controller.
  boolean isSlow() {
    observe((clock.nanos() - lastEventNanos) / 1_000_000);
    return slowUntilNanos - clock.nanos() > 0;
  }

  private void observe(long delayMs) {
    if (delayMs >= SLOW_MS) {
      slowUntilNanos = clock.nanos() + RECOVERY_NANOS;
    }
  }
}
