package io.millrace.console.figures;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.console.report.TrafficReport;
import io.millrace.console.report.TrafficReport.Counts;
import io.millrace.console.report.TrafficReport.Sample;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TrafficTest {

  private static final long NOW_MS = 1_000 * History.STEP_MS;

  private final Traffic traffic = new Traffic();

  private static Sample sample(long seconds, long bytes) {
    return new Sample(seconds * 1_000, new Counts(bytes / 10, bytes, 2 * bytes));
  }

  private static TrafficReport report(long run, Sample... samples) {
    return new TrafficReport(
        run, List.of(samples), Map.of("orders", samples[samples.length - 1].counts()));
  }

  private void look(long seconds, Map<Integer, TrafficReport> reports) {
    traffic.onReports(NOW_MS + seconds * 1_000, reports, Set.of("orders"));
  }

  @Test
  void theFirstLookHasThePastOfAllBrokers() {
    look(
        0,
        Map.of(
            1,
            report(1, sample(0, 0), sample(60, 600), sample(120, 1_800)),
            2,
            report(1, sample(0, 0), sample(60, 6_000))));

    assertThat(traffic.flow().in().subList(56, 59)).containsExactly(null, 10.0, 120.0);
    assertThat(traffic.ofBroker(2)).isEqualTo(new Rates(10, 100, 200));
  }

  @Test
  void aTopicIsTheSumOfItsLeadersEachByItsOwnClock() {
    look(0, Map.of(1, report(1, sample(5, 0)), 2, report(1, sample(70, 1_000))));
    look(9, Map.of(1, report(1, sample(7, 200)), 2, report(1, sample(74, 1_200))));

    assertThat(traffic.ofTopic("orders")).isEqualTo(new Rates(15, 150, 300));
  }

  @Test
  void aBrokerKeepsItsPastOverARestart() {
    look(0, Map.of(1, report(1, sample(0, 0), sample(60, 6_000))));
    look(60, Map.of());
    assertThat(traffic.ofBroker(1)).isNull();

    look(120, Map.of(1, report(2, sample(0, 0), sample(60, 600))));
    assertThat(traffic.flow().in().subList(56, 59)).containsExactly(100.0, null, 10.0);
  }

  @Test
  void aTopicThatComesBackWithOldCountsMakesNoPeak() {
    look(0, Map.of(1, new TrafficReport(1, List.of(sample(5, 9_000)), Map.of())));
    look(2, Map.of(1, report(1, sample(7, 9_000))));

    assertThat(traffic.ofTopic("orders")).isNull();
  }
}
