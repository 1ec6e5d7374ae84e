package io.millrace.acceptance.hostile;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Millrace;
import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Bad requests of every API in every version, by hundreds a second, from sixteen connections. In
/// the build, a fixed number from a fixed seed; with `-Dfuzz.seconds=N` (profile `fuzz-long`) as
/// many as fit into that time, from a fresh seed that is printed, or from `-Dfuzz.seed`.
@OnlyMillrace
class ProcessFuzzTest {
  private static final String PROGRAM = "io.millrace.benchmark.hostile.Hostility";
  private static final long BUILD_SEED = 20_261;
  private static final int BUILD_REQUESTS = 3_000;
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final int PER_SECOND = 500;

  @Test
  void theNodeOutlivesItAndItsNeighboursDoNotNotice() {
    Integer given = Integer.getInteger("fuzz.seconds");
    int requests = given != null ? given * PER_SECOND : BUILD_REQUESTS;
    long seed = Long.getLong("fuzz.seed", given != null ? System.nanoTime() : BUILD_SEED);
    System.out.println(requests + " hostile requests with -Dfuzz.seed=" + seed);
    try (NodeProcess node = LittleMemory.node("", "").serve()) {
      List<String> topics =
          List.of(
              node.clients().topic("events", 3),
              node.clients().topic("compacted", 3, Map.of("cleanup.policy", "compact")),
              node.clients().topic("packed", 3, Map.of("compression.type", "gzip")));
      try (Neighbours neighbours = new Neighbours(node.clients())) {
        Program.Ended ended =
            hostile(node.port("PLAINTEXT"), seed, requests, topics)
                .within(PATIENCE.plusSeconds(2L * requests / PER_SECOND))
                .run();
        LittleMemory.mustBeWell(node);
        System.out.println(
            ended.expectSuccess().out().strip()
                + ", peak "
                + LittleMemory.peakKb(node) / 1024
                + " MB");
        assertThat(neighbours.finish()).isPositive();
        LittleMemory.mustBeWell(node);
        node.stop();
        node.serve();
        neighbours.mustBeStored(node.clients());
      }
    }
  }

  /// The program that `millrace bench` has for it, from the distribution.
  private static Program hostile(int port, long seed, int requests, List<String> topics) {
    List<String> arguments =
        new ArrayList<>(List.of("" + port, "" + seed, "" + PER_SECOND, "" + requests));
    arguments.addAll(topics);
    return Program.ofJava(
        Millrace.libraries().resolve("*") + ":" + Millrace.libraries().resolve("tools/*"),
        PROGRAM,
        arguments.toArray(String[]::new));
  }
}
