package io.millrace.management.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.runtime.EventLoop;
import io.millrace.runtime.metrics.MetricSink;
import io.millrace.runtime.metrics.MetricSource;
import io.millrace.virtual.VirtualWorld;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RefreshTest {
  private static final long SECOND = 1_000_000_000L;

  private record Slow(EventLoop loop, boolean awaitsFirstValues, int seconds)
      implements MetricSource {
    @Override
    public void write(MetricSink out) {}

    @Override
    public void refresh(Runnable then) {
      loop.schedule(seconds * SECOND, then);
    }
  }

  @ParameterizedTest
  @CsvSource({"false, 4, 2", "true, 4, 4", "true, 60, 6"})
  void waitsLongerForASourceWithoutPreviousValues(boolean first, int takes, long waited) {
    VirtualWorld world = VirtualWorld.builder(1).build();
    EventLoop loop = world.node("node").loops().getFirst();
    var done = new AtomicBoolean();
    long startNanos = world.nanos();
    Refresh.all(List.of(new Slow(loop, first, takes)), loop, () -> done.set(true));
    world.runUntil(done::get, 100 * SECOND);

    assertThat(Math.round((world.nanos() - startNanos) / 1e9)).isEqualTo(waited);
  }
}
