package io.millrace.cli.demo.commerce;

import io.millrace.cli.cluster.NodeLauncher;
import io.millrace.cli.cluster.OsProcess;
import io.millrace.cli.command.CommandFailure;
import io.millrace.cli.command.Poll;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/// Named processes that may outlive this command. Each has `NAME.log` and `NAME.pid` in the
/// directory.
record Processes(Path directory) {
  static final Duration TIMEOUT = Duration.ofMinutes(3);

  private static final String PID = ".pid";
  private static final int LOG_TAIL_LINES = 15;
  private static final long STOP_TIMEOUT_MS = 20_000;

  Path log(String name) {
    return directory.resolve(name + ".log");
  }

  Process start(String name, List<String> command) throws IOException {
    ProcessBuilder builder =
        NodeLauncher.detached(command, log(name)).directory(directory.toFile());
    // The user's own servers are no part of the demo.
    builder
        .environment()
        .keySet()
        .removeIf(key -> key.startsWith("PG") || key.equals("MILLRACE_CONNECT_URL"));
    Process process = builder.start();
    Files.writeString(
        directory.resolve(name + PID), process.pid() + " " + OsProcess.of(process.pid()).started());
    return process;
  }

  /// Runs a command that must succeed.
  void run(String name, List<String> command) throws IOException, InterruptedException {
    if (exitCode(name, command) != 0) {
      throw failure(name, "failed");
    }
  }

  int exitCode(String name, List<String> command) throws IOException, InterruptedException {
    Process process = start(name, command);
    if (!process.waitFor(TIMEOUT)) {
      throw failure(name, "timed out");
    }
    return process.exitValue();
  }

  void awaitReady(String name, Poll.Condition ready) throws IOException, InterruptedException {
    OsProcess process = find(name);
    if (!Poll.until(TIMEOUT, () -> !process.isAlive() || ready.holds()) || !process.isAlive()) {
      throw failure(name, "did not start");
    }
  }

  /// Sends SIGKILL to the process and its children.
  void kill(String name) throws IOException, InterruptedException {
    OsProcess parent = find(name);
    if (parent.isAlive()) {
      List<ProcessHandle> tree =
          ProcessHandle.of(parent.pid()).stream()
              .flatMap(handle -> Stream.concat(Stream.of(handle), handle.descendants()))
              .toList();
      tree.forEach(ProcessHandle::destroyForcibly);
      for (ProcessHandle each : tree) {
        OsProcess.of(each.pid()).awaitEnd(STOP_TIMEOUT_MS);
      }
    }
  }

  /// Sends SIGTERM to all, and SIGKILL to those that do not stop.
  void stopAll() throws IOException, InterruptedException {
    List<String> names;
    try (Stream<Path> files = Files.list(directory)) {
      names =
          files
              .map(file -> file.getFileName().toString())
              .filter(file -> file.endsWith(PID))
              .map(file -> file.replace(PID, ""))
              .toList();
    }
    for (String name : names) {
      if (find(name).isAlive()) {
        find(name).signal("TERM");
      }
    }
    for (String name : names) {
      if (!find(name).awaitEnd(STOP_TIMEOUT_MS)) {
        kill(name);
      }
    }
  }

  CommandFailure failure(String name, String problem) throws IOException {
    List<String> lines =
        new String(Files.readAllBytes(log(name)), StandardCharsets.UTF_8)
            .lines()
            .filter(line -> !line.startsWith("\t"))
            .toList();
    return CommandFailure.failed(
        name + " " + problem + ", see " + log(name),
        String.join(
            "\n  ", lines.subList(Math.max(0, lines.size() - LOG_TAIL_LINES), lines.size())));
  }

  private OsProcess find(String name) throws IOException {
    String[] fields = Files.readString(directory.resolve(name + PID)).split(" ", 2);
    return new OsProcess(Long.parseLong(fields[0]), fields[1]);
  }
}
