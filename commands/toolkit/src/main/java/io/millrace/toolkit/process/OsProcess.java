package io.millrace.toolkit.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A process of this machine that this one need not have started: known by pid and start time, so
/// that another process under the same pid is never taken for it.
///
/// @param pid the process id
/// @param started when it started, in the operating system's own form; compared, never read
public record OsProcess(long pid, String started) {
  private static final long KILL_TIMEOUT_MS = 60_000;

  /// What a process does right now.
  public enum State {
    RUNNING,
    /// Stopped by SIGSTOP.
    PAUSED,
    /// Ended; a zombie that nobody collected counts as ended.
    GONE
  }

  /// The process with this pid, as it is now; gone if there is none.
  public static OsProcess of(long pid) {
    String started = startTime(pid);
    return new OsProcess(pid, started == null ? "" : started);
  }

  public State state() {
    if (pid <= 0 || started.isEmpty() || !started.equals(startTime(pid))) {
      return State.GONE;
    }
    String[] stat = linuxStat(pid);
    if (stat == null) {
      return isLinux() ? State.GONE : posixState();
    }
    return switch (stat[0]) {
      // The main thread can exit first. Ports and locks are held until the last thread has.
      case "Z", "X" -> Integer.parseInt(stat[17]) > 1 ? State.RUNNING : State.GONE;
      case "T", "t" -> State.PAUSED;
      default -> State.RUNNING;
    };
  }

  public boolean isAlive() {
    return state() != State.GONE;
  }

  /// Sends a signal by its name without SIG, such as `STOP`, unless the process has exited.
  public void signal(String name) {
    if (!isAlive()) {
      return;
    }
    try {
      // The shell's own kill: the program of that name is not installed everywhere.
      var process =
          new ProcessBuilder("/bin/sh", "-c", "kill -" + name + " " + pid)
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start();
      process.waitFor();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// Sends SIGTERM to all processes, and kills those that have not exited after `timeout`.
  ///
  /// @return the processes that were killed
  public static List<OsProcess> stopAll(List<OsProcess> processes, Duration timeout)
      throws InterruptedException {
    for (OsProcess process : processes) {
      process.signal("TERM");
      if (process.state() == State.PAUSED) {
        process.signal("CONT");
      }
    }
    List<OsProcess> killed = new ArrayList<>();
    long deadline = System.nanoTime() + timeout.toNanos();
    for (OsProcess process : processes) {
      if (!process.awaitEnd(TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime()))) {
        process.kill();
        killed.add(process);
      }
    }
    return killed;
  }

  /// Sends SIGKILL to the process and its descendants, and waits until they have exited.
  public void kill() throws InterruptedException {
    if (!isAlive()) {
      return;
    }
    List<ProcessHandle> tree =
        ProcessHandle.of(pid).stream()
            .flatMap(handle -> Stream.concat(Stream.of(handle), handle.descendants()))
            .toList();
    tree.forEach(ProcessHandle::destroyForcibly);
    for (ProcessHandle each : tree) {
      of(each.pid()).awaitEnd(KILL_TIMEOUT_MS);
    }
  }

  /// Waits until the process is gone.
  ///
  /// @return false if it still runs after `timeoutMs`
  public boolean awaitEnd(long timeoutMs) throws InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
    while (isAlive()) {
      if (System.nanoTime() - deadline > 0) {
        return false;
      }
      TimeUnit.MILLISECONDS.sleep(5);
    }
    return true;
  }

  private State posixState() {
    try {
      var process = new ProcessBuilder("ps", "-o", "state=", "-p", Long.toString(pid)).start();
      String state =
          process.inputReader(StandardCharsets.UTF_8).lines().findFirst().orElse("").strip();
      return state.startsWith("T")
          ? State.PAUSED
          : state.isEmpty() || state.startsWith("Z") ? State.GONE : State.RUNNING;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static @Nullable String startTime(long pid) {
    if (isLinux()) {
      String[] stat = linuxStat(pid);
      return stat == null ? null : stat[19];
    }
    return ProcessHandle.of(pid)
        .flatMap(handle -> handle.info().startInstant())
        .map(Object::toString)
        .orElse(null);
  }

  /// The fields of `/proc/PID/stat` after the command's name: [0] is the state, [17] the number of
  /// threads, and [19] the start time in clock ticks since boot.
  private static String @Nullable [] linuxStat(long pid) {
    try {
      String stat = Files.readString(Path.of("/proc/" + pid + "/stat"));
      return stat.substring(stat.lastIndexOf(')') + 2).split(" ");
    } catch (IOException _) {
      return null;
    }
  }

  private static boolean isLinux() {
    return System.getProperty("os.name", "").equals("Linux");
  }
}
