package io.millrace.demo.commerce;

import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Poll;
import io.millrace.toolkit.process.BackgroundProcess;
import io.millrace.toolkit.process.Launcher;
import io.millrace.toolkit.process.OsProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Named processes that may outlive this command. Each has `NAME.log` and `NAME.pid` in the
/// directory.
record Processes(Path directory) {
  static final Duration TIMEOUT = Duration.ofMinutes(3);

  private static final String PID = ".pid";
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);

  Path log(String name) {
    return directory.resolve(name + ".log");
  }

  void start(String name, List<String> command) {
    register(launcher(name, command).start());
  }

  /// Runs a command that must succeed.
  void run(String name, List<String> command) throws IOException, InterruptedException {
    if (exitCode(name, command) != 0) {
      throw find(name).failure("failed");
    }
  }

  int exitCode(String name, List<String> command) throws InterruptedException {
    return launcher(name, command).run(TIMEOUT, this::register);
  }

  void awaitReady(String name, Poll.Condition ready) throws IOException, InterruptedException {
    find(name).awaitReady(TIMEOUT, ready);
  }

  void kill(String name) throws IOException, InterruptedException {
    find(name).process().kill();
  }

  void stopAll() throws IOException, InterruptedException {
    List<OsProcess> all = new ArrayList<>();
    try (var files = Files.newDirectoryStream(directory, "*" + PID)) {
      for (Path file : files) {
        all.add(read(file));
      }
    }
    OsProcess.stopAll(all, STOP_TIMEOUT);
  }

  BackgroundProcess find(String name) throws IOException {
    return new BackgroundProcess(name, read(directory.resolve(name + PID)), log(name));
  }

  /// The variables would point at the user's own servers.
  private Launcher launcher(String name, List<String> command) {
    return new Launcher(name, command, log(name))
        .in(directory)
        .withoutVariables(key -> key.startsWith("PG") || key.equals("MILLRACE_CONNECT_URL"));
  }

  private void register(BackgroundProcess started) {
    Path file = directory.resolve(started.name() + PID);
    OsProcess process = started.process();
    try {
      Files.writeString(file, process.pid() + " " + process.started());
    } catch (IOException e) {
      process.signal("KILL");
      throw CommandFailure.failed("cannot write " + file + ": " + e, "");
    }
  }

  private static OsProcess read(Path pidFile) throws IOException {
    String[] fields = Files.readString(pidFile).split(" ", 2);
    return new OsProcess(Long.parseLong(fields[0]), fields[1]);
  }
}
