package io.millrace.cli.sim;

import io.millrace.toolkit.process.ToolProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Unmatched;

/// Hands its arguments to [SimMain] in a JVM of its own, because simulated clusters need another
/// heap than a command.
@Command(name = "sim", description = "Simulate whole clusters under faults, from seeds.")
public final class Sim implements Callable<Integer> {

  private static final List<String> JVM_FLAGS =
      List.of(

          // All runs share the heap, and each collection stops them all. With a small heap and one
          // core, collections took a quarter of an exploration's time.
          "-XX:+UseParallelGC",
          "-XX:InitialRAMPercentage=12",
          "-XX:MaxRAMPercentage=25",
          "-XX:NewRatio=1",
          "-XX:-UseAdaptiveSizePolicy",
          "-XX:+UseCompactObjectHeaders",
          // Classes and compiled code cause full collections while their spaces are small.
          "-XX:MetaspaceSize=512m",
          "-XX:ReservedCodeCacheSize=512m",
          // Thousands of methods are warm and none is hot. With the usual inlining, compiling took
          // more than half of an exploration's first minutes.
          "-XX:FreqInlineSize=80",
          "-XX:InlineSmallCode=1000",
          "-XX:MaxInlineLevel=8",
          "--enable-native-access=ALL-UNNAMED",
          "--sun-misc-unsafe-memory-access=allow");

  /// The optimizing compiler pays off only after some hundred runs.
  private static final String QUICK_COMPILER = "-XX:TieredStopAtLevel=1";

  private static final Pattern FEW_RUNS =
      Pattern.compile("--(seed|program|seeds[ =][12]?\\d?\\d|minutes[ =][0-4])\\b");

  /// Tells whether Linux gives huge pages on request. Elsewhere the JVM would complain of the flag.
  private static final Path HUGE_PAGES = Path.of("/sys/kernel/mm/transparent_hugepage/enabled");

  @Unmatched List<String> arguments = new ArrayList<>();

  @Override
  public Integer call() throws IOException {
    List<String> flags = new ArrayList<>(ToolProcess.CONSTANT_HASHES);
    flags.addAll(JVM_FLAGS);
    if (Files.isReadable(HUGE_PAGES) && Files.readString(HUGE_PAGES).contains("[madvise]")) {
      flags.add("-XX:+UseTransparentHugePages");
    }
    if (FEW_RUNS.matcher(String.join(" ", arguments)).find()) {
      flags.add(QUICK_COMPILER);
    }
    if (System.getProperty("millrace.tty") instanceof String tty) {
      flags.add("-Dmillrace.tty=" + tty);
    }
    return ToolProcess.run(flags, "io.millrace.cli.sim.SimMain", arguments);
  }
}
