package io.millrace.benchmark.broker;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Millrace, from its `millrace` command: a checkout's, which builds first, or a distribution's.
///
/// The command is run once, so that everything that it does but once (build, format, AOT cache) is
/// done. The JVM that it started is then asked for its command line, and from then on started
/// directly, as Kafka's is: both are timed from the exec of the JVM.
public final class MillraceBroker {
  /// Builds the cache unless the launcher already uses one.
  private static final String AOT_CACHE =
      """
      MILLRACE_OPTS=-XX:+PrintCommandLineFlags "$0" --version | grep -q -e -XX:AOTCache= \\
        || "$0" aot-cache
      """;

  private MillraceBroker() {}

  /// Writes the configuration below `directory`, starts once, and says how to start again.
  ///
  /// @param settings more lines of `server.properties`
  public static BrokerUnderTest prepare(
      String name, Path command, Path directory, List<String> moreJvmFlags, String settings)
      throws IOException {
    if (!Files.isExecutable(command)) {
      throw new IOException(
          command + " is not a program: give the millrace command of a checkout or distribution");
    }
    makeAotCache(command, Files.createDirectories(directory));
    Product script = product(name, command, settings, List.of(command.toAbsolutePath().toString()));
    try (BrokerUnderTest first = script.standalone(directory)) {
      if (!moreJvmFlags.isEmpty()) {
        first.addEnvironment(Map.of("MILLRACE_OPTS", String.join(" ", moreJvmFlags)));
      }
      first.start();
      ProcessHandle serving = serving(ProcessHandle.of(first.pid()).orElseThrow());
      List<String> jvm = commandLine(serving.pid());
      serving.destroy();
      serving.onExit().orTimeout(1, TimeUnit.MINUTES).join();
      return first.startedBy(
          product(name, command, settings, jvm.subList(0, jvm.lastIndexOf("start"))), jvm);
    }
  }

  private static Product product(String name, Path command, String settings, List<String> program)
      throws IOException {
    return new Product(
        name,
        "Millrace, " + command,
        Product.resource("millrace.properties") + settings,
        true,
        (_, node, format) ->
            Stream.of(
                    program,
                    List.of("start", "-c", Product.propertiesFile(node).toString()),
                    format)
                .flatMap(List::stream)
                .toList());
  }

  /// As the command itself would, in the background after a first start; without a cache the broker
  /// only starts slower.
  private static void makeAotCache(Path command, Path directory) {
    try {
      Command.run(
          List.of("/bin/sh", "-c", AOT_CACHE, command.toAbsolutePath().toString()), directory);
    } catch (IOException e) {
      System.err.println("bench: no AOT cache: " + e.getMessage());
    }
  }

  /// The JVM that serves: the program itself where the script handed over to it, else its child.
  private static ProcessHandle serving(ProcessHandle process) throws IOException {
    try (Stream<ProcessHandle> all = Stream.concat(Stream.of(process), process.descendants())) {
      Optional<ProcessHandle> jvm = all.filter(MillraceBroker::isJvm).findFirst();
      return jvm.orElseThrow(() -> new IOException("the millrace command runs no JVM"));
    }
  }

  private static boolean isJvm(ProcessHandle process) {
    return process.info().command().map(path -> path.endsWith("/java")).orElse(false);
  }

  private static List<String> commandLine(long pid) throws IOException {
    String line = Files.readString(Path.of("/proc", Long.toString(pid), "cmdline"));
    List<String> command = new ArrayList<>(List.of(line.split("\0")));
    command.set(0, Files.readSymbolicLink(Path.of("/proc", Long.toString(pid), "exe")).toString());
    return command;
  }
}
