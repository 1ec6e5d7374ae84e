package io.millrace.demo.commerce;

import io.millrace.toolkit.CommandFailure;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The JDK that compiles and runs the example. The runtime in Millrace's packages has no compiler.
///
/// @param bin the directory with `javac` and `java`
record Jdk(Path bin) {
  private static final int MIN_VERSION = 25;
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(30);
  private static final Pattern VERSION = Pattern.compile("(?m)^javac (\\d{1,4})");

  /// The first suitable one among the running Java, `JAVA_HOME` and the `PATH`.
  static Jdk find(Path runtime, Map<String, String> environment) throws InterruptedException {
    List<Path> candidates = new ArrayList<>(List.of(runtime.resolve("bin")));
    if (environment.get("JAVA_HOME") instanceof String home && !home.isEmpty()) {
      candidates.add(Path.of(home, "bin"));
    }
    Stream.of(environment.getOrDefault("PATH", "").split(File.pathSeparator))
        .filter(entry -> !entry.isEmpty())
        .map(Path::of)
        .forEach(candidates::add);
    Set<String> rejected = new LinkedHashSet<>();
    for (Path candidate : candidates) {
      Path javac = candidate.resolve("javac").toAbsolutePath();
      if (!Files.isExecutable(javac)) {
        continue;
      }
      try {
        if (version(javac) >= MIN_VERSION) {
          // The links /usr/bin/javac and /usr/bin/java may lead to different JDKs.
          Path real = javac.toRealPath();
          return new Jdk(
              Objects.requireNonNull((real.endsWith("javac") ? real : javac).getParent()));
        }
        rejected.add("; " + javac + " is older");
      } catch (IOException e) {
        rejected.add("; " + e.getMessage());
      }
    }
    throw CommandFailure.failed(
        "the demo needs a JDK "
            + MIN_VERSION
            + " or later in JAVA_HOME or on the PATH"
            + String.join("", rejected),
        "install one: sudo apt install openjdk-25-jdk-headless");
  }

  private static int version(Path javac) throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(javac.toString(), "-version").redirectErrorStream(true).start();
    try (var output = process.inputReader()) {
      Matcher version =
          VERSION.matcher(process.waitFor(PROBE_TIMEOUT) ? output.readAllAsString() : "");
      if (!version.find()) {
        throw new IOException(javac + " does not report its version");
      }
      return Integer.parseInt(version.group(1));
    } finally {
      process.destroyForcibly();
    }
  }

  String javac() {
    return bin.resolve("javac").toString();
  }

  /// The quick compiler starts ten JVMs on a small machine much sooner.
  List<String> java(String... arguments) {
    String java = bin.resolve("java").toString();
    return Stream.concat(
            Stream.of(
                java,
                "-Xmx512m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED"),
            Stream.of(arguments))
        .toList();
  }
}
