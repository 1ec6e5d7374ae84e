package io.millrace.benchmark.row;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.benchmark.load.Limit;
import io.millrace.benchmark.load.Outcome;
import java.util.List;
import org.junit.jupiter.api.Test;

class ShortTurnsTest {

  private final StringBuilder order = new StringBuilder();

  /// Answers all that a turn allows, and takes a second for it.
  private Load noted(char name) {
    return new Load(
        Limit.requests(10L * ShortTurns.TURNS),
        limit -> {
          order.append(name);
          Outcome outcome = Outcome.of(limit.requests(), 0, 1);
          outcome.latencyMicros().recordValueWithCount(name, limit.requests());
          return outcome;
        },
        Figures.COSTS,
        measured -> measured);
  }

  @Test
  void neitherBrokerIsAlwaysFirstAndEachGetsItsWholeRun() {
    List<Outcome> sums = ShortTurns.alternate(List.of(noted('A'), noted('B')));

    assertThat(order.toString()).isEqualTo("ABBA".repeat(ShortTurns.TURNS / 2));
    assertThat(sums).extracting(Outcome::requests).containsOnly(10L * ShortTurns.TURNS);
    assertThat(sums).extracting(Outcome::seconds).containsOnly((double) ShortTurns.TURNS);
    assertThat(sums.getLast().latencyMicros().getCountAtValue('B'))
        .isEqualTo(10L * ShortTurns.TURNS);
  }
}
