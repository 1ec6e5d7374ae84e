package io.millrace.test;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Controls the nodes in one temporary directory through `millrace cluster`.
final class RunningCluster implements AutoCloseable {
  private static final Pattern BOOTSTRAP = Pattern.compile("\"bootstrap\":\"([^\"]+)\"");

  /// The defaults suit a terminal, and are too short for a busy build machine.
  private static final String TIMEOUT = "--timeout=180";

  /// Waits for the end of its input, so it also cleans up after this JVM has been killed.
  private static final String CLEANUP =
      """
      trap '' INT TERM HUP
      read -r _
      exec >/dev/null 2>&1
      "$0" cluster stop --dir "$1" --wipe --timeout 0
      rmdir "$1"
      """;

  /// The application's agents and class path must not reach the nodes.
  private static final List<String> APPLICATION_VARIABLES =
      List.of("CLASSPATH", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

  private final String launcher;
  private final String directory;
  private final Process cleanup;
  private volatile String bootstrapServers = "";

  RunningCluster(Path launcher) {
    this.launcher = launcher.toString();
    try {
      directory = Files.createTempDirectory("millrace-test").toString();
      cleanup = spawn(List.of("sh", "-c", CLEANUP, this.launcher, directory));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot prepare a cluster", e);
    }
  }

  void start(List<String> options) {
    List<String> arguments = new ArrayList<>(List.of("cluster", "start", "--dir", directory));
    arguments.addAll(List.of("--json", TIMEOUT));
    arguments.addAll(options);
    String output = run(arguments);
    Matcher bootstrap = BOOTSTRAP.matcher(output);
    if (!bootstrap.find()) {
      throw new IllegalStateException("no bootstrap address in: " + output);
    }
    bootstrapServers = bootstrap.group(1);
  }

  String bootstrapServers() {
    return bootstrapServers;
  }

  void createTopic(String name, int partitions) {
    run(
        List.of(
            "topic",
            "create",
            TIMEOUT,
            "-b",
            bootstrapServers,
            "--partitions=" + partitions,
            "--",
            name));
  }

  void control(String action, int node) {
    run(List.of("cluster", action, "--dir", directory, "--node=" + node));
  }

  @Override
  public void close() {
    try {
      cleanup.getOutputStream().close();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot stop the cluster in " + directory, e);
    }
    cleanup.onExit().join();
  }

  /// Every command ends within its timeout.
  private String run(List<String> arguments) {
    List<String> command = new ArrayList<>(arguments);
    command.add(0, launcher);
    try {
      Process process = spawn(command);
      process.getOutputStream().close();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (process.onExit().join().exitValue() != 0) {
        throw new IllegalStateException(output.strip());
      }
      return output;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot run " + launcher, e);
    }
  }

  private static Process spawn(List<String> command) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().keySet().removeAll(APPLICATION_VARIABLES);
    builder.environment().putIfAbsent("JAVA_HOME", System.getProperty("java.home"));
    return builder.start();
  }
}
