package io.millrace.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.toolkit.process.ToolProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A run is a function of (code, seed). Held by two processes, since the salts of collections are
/// fixed at each start of a JVM and a second run in the same one would not notice them.
class DeterminismTest {

  private static final String SCENARIO =
      "nodes=3 seconds=10 faults=restart,kill,upgrade"
          + " workloads=idempotent,reader,classic-group,consumer-group,admin,stranger";

  @Test
  void aTraceDependsOnNeitherTheProcessNorEarlierRuns() throws Exception {
    assertThat(traceElsewhere(11))
        .startsWith("trace ")
        .isNotEqualTo(traceHere(12))
        .isEqualTo(traceHere(11));
  }

  public static void main(String[] args) {
    System.out.println(traceHere(Long.parseLong(args[0])));
    System.exit(0);
  }

  private static String traceHere(long seed) {
    return String.format("trace %016x", SharedLoader.passed(seed, SCENARIO).trace());
  }

  private static String traceElsewhere(long seed) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    command.addAll(ToolProcess.CONSTANT_HASHES);
    command.addAll(List.of("-cp", System.getProperty("java.class.path")));
    command.addAll(List.of(DeterminismTest.class.getName(), Long.toString(seed)));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return output.lines().toList().getLast();
  }
}
