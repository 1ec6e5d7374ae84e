package io.millrace.management.metrics;

import io.millrace.runtime.EventLoop;
import io.millrace.runtime.metrics.MetricSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Has all sources ask for what they will write, at once, and waits a little while for those that
/// are slow.
final class Refresh {

  private static final Logger LOG = LoggerFactory.getLogger("io.millrace.server.metrics.Refresh");

  /// A scraper gives up after ten seconds, as a rule.
  private static final long PATIENCE_NANOS = 2_000_000_000L;

  private static final long FIRST_VALUES_NANOS = 6_000_000_000L;

  private final AtomicInteger missing;
  private final AtomicBoolean over = new AtomicBoolean();
  private final Runnable then;

  private Refresh(int sources, Runnable then) {
    // One more, until all have been asked.
    this.missing = new AtomicInteger(sources + 1);
    this.then = then;
  }

  /// @param loop keeps the time
  /// @param then runs once, on any thread
  static void all(List<MetricSource> sources, EventLoop loop, Runnable then) {
    Refresh refresh = new Refresh(sources.size(), then);
    for (MetricSource source : sources) {
      try {
        source.refresh(refresh::onAnswer);
      } catch (RuntimeException e) {
        LOG.debug("Cannot refresh the metrics of {}", source.getClass().getSimpleName(), e);
        refresh.onAnswer();
      }
    }
    refresh.onAnswer();
    if (!refresh.over.get()) {
      loop.schedule(
          PATIENCE_NANOS,
          () -> {
            if (sources.stream().anyMatch(MetricSource::awaitsFirstValues)) {
              loop.schedule(FIRST_VALUES_NANOS - PATIENCE_NANOS, refresh::end);
            } else {
              refresh.end();
            }
          });
    }
  }

  private void onAnswer() {
    if (missing.decrementAndGet() == 0) {
      end();
    }
  }

  private void end() {
    if (over.compareAndSet(false, true)) {
      then.run();
    }
  }
}
