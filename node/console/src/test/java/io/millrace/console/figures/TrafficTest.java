package io.millrace.console.figures;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.report.TopicReport;
import io.millrace.admin.report.TrafficReport;
import io.millrace.admin.report.TrafficReport.Counts;
import io.millrace.admin.report.TrafficReport.Sample;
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
    Counts counts = samples[samples.length - 1].counts();
    return new TrafficReport(
        run, List.of(samples), List.of(new TopicReport("orders", counts, 1, 0, 0)), null);
  }

  private static TrafficReport leads(int partitions, long bytes) {
    Sample sample = sample(0, 0);
    return new TrafficReport(
        1,
        List.of(sample),
        List.of(new TopicReport("orders", sample.counts(), partitions, bytes, 0)),
        null);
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

  /// @param fast requests of 128 to 256 µs
  /// @param slow requests of 512 to 1,024 µs
  private static TrafficReport requests(long run, long seconds, long fast, long slow, long errors) {
    List<Long> times = List.of(0L, 0L, 0L, 0L, 0L, 0L, 0L, 0L, fast, 0L, slow);
    return new TrafficReport(
        run,
        List.of(sample(0, 0), sample(seconds, 1_000 * seconds)),
        List.of(),
        new TrafficReport.Requests(times, errors));
  }

  @Test
  void theFirstLookAfterAStartHasThroughputLatencyAndErrors() {
    look(0, Map.of(1, requests(1, 2, 100, 0, 4), 2, requests(1, 4, 0, 100, 4)));

    assertThat(traffic.load()).isEqualTo(new ClientLoad(200.0, 0.256, 1.01376, 3.0));
  }

  @Test
  void latencyAndErrorsAreThoseOfTheLastMinuteAndOfThisRun() {
    look(0, Map.of(1, requests(1, 600, 0, 900, 50)));
    assertThat(traffic.load()).isEqualTo(new ClientLoad(100.0, null, null, null));

    look(2, Map.of(1, requests(1, 602, 10, 900, 52)));
    assertThat(traffic.load().produceP50Ms()).isEqualTo(0.192);
    assertThat(traffic.load().errors()).isEqualTo(1);

    look(61, Map.of(1, requests(1, 661, 10, 900, 52)));
    assertThat(traffic.load()).isEqualTo(new ClientLoad(100.0, null, null, 0.0));

    look(70, Map.of(1, requests(2, 5, 0, 0, 10)));
    assertThat(traffic.load().errors()).isEqualTo(2);
  }

  @Test
  void aBrokerOfAnEarlierReleaseLeavesErrorsUnknown() {
    look(0, Map.of(1, requests(1, 2, 100, 0, 0), 2, report(1, sample(0, 0), sample(2, 0))));

    assertThat(traffic.load()).isEqualTo(new ClientLoad(100.0, null, null, null));
  }

  @Test
  void aTopicIsTheSumOfItsLeadersEachByItsOwnClock() {
    look(0, Map.of(1, report(1, sample(5, 0)), 2, report(1, sample(70, 1_000))));
    look(9, Map.of(1, report(1, sample(7, 200)), 2, report(1, sample(74, 1_200))));

    assertThat(traffic.ofTopic("orders", 2).rates()).isEqualTo(new Rates(15, 150, 300));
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
    look(0, Map.of(1, new TrafficReport(1, List.of(sample(5, 9_000)), List.of(), null)));
    look(2, Map.of(1, report(1, sample(7, 9_000))));

    assertThat(traffic.ofTopic("orders", 1).rates()).isNull();
  }

  @Test
  void aTopicThatLeavesABrokerAndComesBackMakesNoPeak() {
    look(0, Map.of(1, report(1, sample(5, 100))));
    look(2, Map.of(1, new TrafficReport(1, List.of(sample(7, 9_000)), List.of(), null)));
    look(4, Map.of(1, report(1, sample(9, 9_000))));

    assertThat(traffic.ofTopic("orders", 1).rates()).isNull();
  }

  @Test
  void theSizeOfATopicIsTheSumOverItsLeaders() {
    look(0, Map.of(1, leads(1, 100), 2, leads(0, 0), 3, leads(1, 10)));
    assertThat(traffic.ofTopic("orders", 2).bytesPerDay()).isNull();
    look(60, Map.of(1, leads(0, 0), 2, leads(1, 101), 3, leads(1, 11)));

    assertThat(traffic.ofTopic("orders", 2).bytes()).isEqualTo(112);
    assertThat(traffic.ofTopic("orders", 2).bytesPerDay()).isEqualTo(2 * 24 * 60);
  }

  @Test
  void aBrokerThatComesBackIsNoGrowth() {
    look(0, Map.of(1, leads(1, 100)));
    look(60, Map.of(1, leads(1, 100), 2, leads(1, 5_000)));

    assertThat(traffic.ofTopic("orders", 2).bytesPerDay()).isNull();
  }

  @Test
  void theFiguresOfSomePartitionsAreNotThoseOfTheTopic() {
    look(0, Map.of(1, leads(1, 100), 2, leads(1, 10)));
    look(2, Map.of(1, leads(1, 100)));

    assertThat(traffic.ofTopic("orders", 2)).isEqualTo(TopicTraffic.UNKNOWN);
    assertThat(traffic.hasReported(2)).isFalse();
  }

  @Test
  void aTopicWithoutLeadersHasNoSize() {
    look(0, Map.of(1, leads(1, 100)));
    look(2, Map.of(1, leads(0, 0)));

    assertThat(traffic.ofTopic("orders", 1).bytes()).isNull();
  }
}
