package io.millrace.simulation.work;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.SoftAssertions.assertSoftly;

import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import org.assertj.core.data.Percentage;
import org.junit.jupiter.api.Test;

class WorkCountsTest {

  private static final Path BOUNDS = Path.of("src/test/resources/work-counts.properties");

  /// A fall fails too, so that the bounds follow each gain, and a broken probe is noticed.
  private static final Percentage TOLERANCE = Percentage.withPercentage(10);

  /// Trees get deeper, and larger numbers take more bytes. A scan adds thousands of steps.
  private static final double MAX_GROWTH = 1.25;

  private static final int MAX_TASK_STEPS = 110_000;

  @Test
  void workPerBatchStaysWithinItsBounds() throws Exception {
    Map<String, Double> counts = CountingJvm.run(BatchLoad.class);
    if (Boolean.getBoolean("reference.update")) {
      Files.write(BOUNDS, counts.entrySet().stream().map(Object::toString).toList());
    }
    Properties bounds = new Properties();
    try (InputStream in = Files.newInputStream(BOUNDS)) {
      bounds.load(in);
    }

    assertThat(counts.keySet()).containsExactlyInAnyOrderElementsOf(bounds.stringPropertyNames());
    assertSoftly(softly ->
        counts.forEach((name, count) ->
            softly
                .assertThat(count)
                .as(
                    "%s; -Dcounts.sites=true shows the methods, -Dreference.update=true accepts",
                    name)
                .isCloseTo(Double.parseDouble(bounds.getProperty(name)), TOLERANCE)));
  }

  @Test
  void noTaskOnAConnectionLoopIsLongOnALargeNode() throws Exception {
    assertShortTasks(CountingJvm.run(LongestTaskLoad.class, "1", "PT65S"));
  }

  /// Longer than the intervals of retention, offset expiry and idle connections.
  @Test
  void replicationAndRareTimersAddNoOtherLongTask() throws Exception {
    assertShortTasks(CountingJvm.run(LongestTaskLoad.class, "3", "PT11M"));
  }

  private static void assertShortTasks(Map<String, Double> counts) {
    assertThat(counts).containsKeys("scrape", "timers", "operation.lag", "controller.Vote");
    assertThat(counts.get("broker.Metadata")).isPositive();
    assertSoftly(softly ->
        counts.forEach((name, steps) ->
            softly
                .assertThat(steps)
                .as("%s; -Dcounts.sites=true shows the methods", name)
                .isLessThanOrEqualTo(MAX_TASK_STEPS)));
  }

  @Test
  void noRequestCostsMoreWithMoreClientsAndPartitions() throws Exception {
    assertNoGrowthUpTo("4000");
  }

  @Test
  void noRequestCostsMoreWithTenThousandClientsAndPartitions() throws Exception {
    assertNoGrowthUpTo("10000");
  }

  private static void assertNoGrowthUpTo(String size) throws Exception {
    Map<String, Double> counts = CountingJvm.run(ScaleLoad.class, "100", size);

    assertThat(counts).containsKey("produce.100.steps");
    assertSoftly(softly ->
        counts.forEach((name, count) ->
            softly
                .assertThat(count)
                .as("%s; -Dcounts.sites=true shows the methods", name)
                .isLessThanOrEqualTo(limit(counts.get(name.replace("." + size + ".", ".100."))))));
  }

  /// The extra unit keeps small counts independent of the schedule.
  private static double limit(double atHundred) {
    return atHundred * MAX_GROWTH + 1;
  }

  @Test
  void replicationStillBatchesUnderTheFullLoadOfALargeCluster() throws Exception {
    Map<String, Double> small = CountingJvm.run(FullLoad.class, "12");
    Map<String, Double> large = CountingJvm.run(FullLoad.class, "78");
    Map<String, Double> striped = CountingJvm.run(FullLoad.class, "78", FullLoad.STRIPED);

    // A lone batch takes four.
    assertThat(small.get("full.messages")).isLessThan(0.2);
    assertThat(large.get("full.messages")).isLessThan(0.6 * striped.get("full.messages"));
  }
}
