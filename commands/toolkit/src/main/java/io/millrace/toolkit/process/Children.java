package io.millrace.toolkit.process;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;

/// The processes that a command starts for itself, and their temporary directories.
///
/// When the JVM exits, also by Ctrl-C, SIGTERM or a closed terminal, one shutdown hook ends the
/// processes with their descendants, and then deletes the directories. From then on, every method
/// blocks until the exit, as `System.exit` would. So the command neither starts another process,
/// nor reports the end of its children as a failure.
public final class Children {
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

  /// With the time that each has between SIGTERM and SIGKILL.
  private static final Map<Process, Duration> PROCESSES = new HashMap<>();

  private static final Set<Path> DIRECTORIES = new HashSet<>();
  private static boolean exiting;

  static {
    try {
      Runtime.getRuntime().addShutdownHook(new Thread(Children::onExit, "end-children"));
    } catch (IllegalStateException _) {
      exiting = true;
    }
  }

  private Children() {}

  public static Process start(ProcessBuilder builder) throws IOException {
    return start(builder, STOP_TIMEOUT);
  }

  static synchronized Process start(ProcessBuilder builder, Duration stopTimeout)
      throws IOException {
    blockIfExiting();
    PROCESSES.keySet().removeIf(it -> !it.isAlive());
    Process process = builder.start();
    PROCESSES.put(process, stopTimeout);
    return process;
  }

  /// Ends a process and its descendants now, and waits for that.
  public static synchronized void end(Process process) throws InterruptedException {
    blockIfExiting();
    stop(List.of(process), PROCESSES.getOrDefault(process, STOP_TIMEOUT));
  }

  /// Lets the processes that were started so far outlive the command.
  public static synchronized void release() {
    blockIfExiting();
    PROCESSES.clear();
  }

  /// @return the directory
  public static synchronized Path deleteOnExit(Path directory) {
    blockIfExiting();
    DIRECTORIES.add(directory);
    return directory;
  }

  /// Cancels [#deleteOnExit], if it was called: the command itself deletes or keeps the directory.
  public static synchronized void keep(Path directory) {
    blockIfExiting();
    DIRECTORIES.remove(directory);
  }

  private static void blockIfExiting() {
    while (exiting) {
      try {
        Children.class.wait();
      } catch (InterruptedException _) {
        // The JVM halts when its hooks have returned.
      }
    }
  }

  private static synchronized void onExit() {
    exiting = true;
    PROCESSES.keySet().removeIf(it -> !it.isAlive());
    try {
      if (!PROCESSES.isEmpty()) {
        stop(PROCESSES.keySet(), Collections.max(PROCESSES.values()));
      }
      for (Path directory : DIRECTORIES) {
        Utils.delete(directory.toFile());
      }
    } catch (IOException | InterruptedException e) {
      System.err.println("millrace: cannot clean up: " + e);
    }
  }

  /// A shell does not pass SIGTERM on, so each descendant gets its own.
  private static void stop(Collection<Process> processes, Duration timeout)
      throws InterruptedException {
    OsProcess.stopAll(
        processes.stream()
            .filter(Process::isAlive)
            .flatMap(it -> Stream.concat(Stream.of(it.toHandle()), it.descendants()))
            .map(it -> OsProcess.of(it.pid()))
            .toList(),
        timeout);
  }
}
