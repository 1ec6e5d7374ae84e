package io.millrace.acceptance.soak;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Exclusive;
import io.millrace.acceptance.harness.LinkedNode;
import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs for `soak.minutes`. The first third is the warm-up, and the last third must not use more
/// than the second. Class histograms are kept in `target/soak`.
@OnlyMillrace
@Exclusive
@Tag("soak")
class SoakTest {
  private static final int SAMPLES_PER_THIRD = 6;
  private static final double MAX_GROWTH = 1.2;

  @Test
  void resourceUseStaysLevel() throws Exception {
    try (LinkedNode source = new LinkedNode();
        SoakCluster cluster = new SoakCluster();
        SoakLoad load = new SoakLoad(cluster, source)) {
      source.start();
      cluster.start(source.node.bootstrap());
      load.start();

      var samples = sample(cluster, Duration.ofMinutes(Long.getLong("soak.minutes", 120)));
      load.drain();

      SoftAssertions softly = new SoftAssertions();
      checkLevel(samples, softly);
      softly.assertThat(load.failures).isEmpty();
      softly.check(() -> cluster.run("health").expectSuccess());
      softly.assertAll();
    }
  }

  private static List<ResourceSample> sample(SoakCluster cluster, Duration length)
      throws IOException {
    Path output = Files.createDirectories(Suite.target().resolve("soak"));
    List<ResourceSample> samples = new ArrayList<>();
    long startNanos = System.nanoTime();
    int count = 3 * SAMPLES_PER_THIRD;
    for (int i = 1; i <= count; i++) {
      long dueNanos = startNanos + length.toNanos() / count * i;
      Await.until(
          "sample " + i + " is due",
          length,
          Duration.ofSeconds(1),
          System::nanoTime,
          now -> now >= dueNanos);
      List<ResourceSample> nodes = new ArrayList<>();
      for (NodeProcess node : cluster.nodes()) {
        String name = "node-" + node.id() + "-sample-" + i;
        ResourceSample sample =
            ResourceSample.of(node, cluster.store(), output.resolve(name + ".txt"));
        System.out.println(name + ": " + sample);
        nodes.add(sample);
      }
      // Load moves between nodes with leadership, so only the totals are comparable.
      samples.add(nodes.stream().reduce(ResourceSample::plus).orElseThrow());
    }
    return samples;
  }

  private static void checkLevel(List<ResourceSample> samples, SoftAssertions softly) {
    Map<String, Double> before = figures(samples.subList(SAMPLES_PER_THIRD, 2 * SAMPLES_PER_THIRD));
    Map<String, Double> after = figures(samples.subList(2 * SAMPLES_PER_THIRD, samples.size()));
    System.out.println(before + ", then " + after);
    before.forEach((name, value) ->
        softly.assertThat(after.get(name)).as(name).isLessThan(value * MAX_GROWTH));
    softly.assertThat(samples.getLast().faults()).as("handler faults").isZero();
  }

  private static Map<String, Double> figures(List<ResourceSample> samples) {
    ResourceSample first = samples.getFirst();
    ResourceSample last = samples.getLast();
    return Map.of(
        "live heap", mean(samples, ResourceSample::liveHeapBytes),
        "descriptors", mean(samples, ResourceSample::descriptors),
        "disk", mean(samples, ResourceSample::boundedBytes),
        "CPU per request",
            (last.cpuSeconds() - first.cpuSeconds()) / (last.requests() - first.requests()));
  }

  private static double mean(List<ResourceSample> samples, ToLongFunction<ResourceSample> value) {
    return samples.stream().mapToLong(value).average().orElseThrow();
  }
}
