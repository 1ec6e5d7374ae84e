package io.millrace.cli;

import io.millrace.toolkit.process.ToolProcess;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Unmatched;

/// `millrace bench`: hands its arguments to the program of the `benchmark` room, in a JVM of its
/// own, because a load generator needs another heap than a command, and its CPU is accounted by
/// process.
@Command(name = "bench", description = "Measures Millrace against Apache Kafka on this machine.")
final class Bench implements Callable<Integer> {
  private static final String PROGRAM = "io.millrace.benchmark.Main";

  /// A fixed heap and the collector with the least to do beside the load.
  private static final List<String> JVM_FLAGS =
      List.of(
          "-Xms1g",
          "-Xmx1g",
          "-XX:+UseSerialGC",
          "--enable-native-access=ALL-UNNAMED",
          "--sun-misc-unsafe-memory-access=allow");

  @Unmatched List<String> arguments = new ArrayList<>();

  @Override
  public Integer call() throws IOException {
    List<String> flags = new ArrayList<>(JVM_FLAGS);
    String launcher = System.getProperty("millrace.launcher");
    if (launcher != null) {
      flags.add("-Dmillrace.command=" + launcher);
    }
    return ToolProcess.run(flags, PROGRAM, arguments);
  }
}
