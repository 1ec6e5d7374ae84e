package io.millrace.benchmark.row;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.benchmark.load.Limit;
import io.millrace.benchmark.load.Outcome;
import io.millrace.benchmark.proc.Usage;
import io.millrace.benchmark.report.Measurement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

class ShortTurnsTest {

  private final StringBuilder order = new StringBuilder();

  /// Answers all that a turn allows, and takes a second for it.
  private final class Noted implements LoadRow.Load {
    private final char name;

    Noted(char name) {
      this.name = name;
    }

    @Override
    public Limit limit() {
      return new Limit(10L * ShortTurns.TURNS, Duration.ofMinutes(1));
    }

    @Override
    public Outcome run(Limit limit) {
      order.append(name);
      Histogram latencies = new Histogram(3);
      latencies.recordValueWithCount(name, limit.requests());
      return new Outcome(limit.requests(), 1, latencies);
    }

    @Override
    public Measurement finish(Outcome outcome, Usage usage) {
      return new Measurement(Map.of(), 0, "");
    }

    @Override
    public void close() {}
  }

  @Test
  void neitherBrokerIsAlwaysFirstAndEachGetsItsWholeRun() {
    List<Outcome> sums = ShortTurns.alternate(List.of(new Noted('A'), new Noted('B')));

    assertThat(order.toString()).isEqualTo("ABBA".repeat(ShortTurns.TURNS / 2));
    assertThat(sums).extracting(Outcome::requests).containsOnly(10L * ShortTurns.TURNS);
    assertThat(sums).extracting(Outcome::seconds).containsOnly((double) ShortTurns.TURNS);
    assertThat(sums.getLast().latencyNanos().getCountAtValue('B'))
        .isEqualTo(10L * ShortTurns.TURNS);
  }
}
