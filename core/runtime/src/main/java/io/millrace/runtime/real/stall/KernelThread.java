package io.millrace.runtime.real.stall;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// What the scheduler of Linux reports about one thread. It distinguishes a call that waits for its
/// disk from one that runs or waits for a CPU. Without `/proc`, all time counts as the disk's.
///
/// @param directory below `/proc`; null if unknown
record KernelThread(@Nullable Path directory) {
  static final KernelThread UNKNOWN = new KernelThread(null);
  private static final ThreadLocal<KernelThread> CURRENT =
      ThreadLocal.withInitial(KernelThread::locate);

  static KernelThread current() {
    return Thread.currentThread().isVirtual() ? UNKNOWN : CURRENT.get();
  }

  private static KernelThread locate() {
    Path self = Path.of("/proc/thread-self");
    try {
      return new KernelThread(self.resolveSibling(Files.readSymbolicLink(self)));
    } catch (IOException | UnsupportedOperationException _) {
      return UNKNOWN;
    }
  }

  /// Whether it is running, or waits for nothing but a CPU.
  boolean isRunnable() {
    String stat = read("stat");
    // The state follows the name, which may contain parentheses.
    return stat.startsWith(") R", stat.lastIndexOf(')'));
  }

  /// The total time that it has waited for a CPU; 0 if unknown.
  long cpuWaitNanos() {
    String[] fields = read("schedstat").split(" ", -1);
    return fields.length < 3 ? 0 : Long.parseLong(fields[1]);
  }

  private String read(String name) {
    try {
      return directory == null
          ? ""
          : Files.readString(directory.resolve(name), StandardCharsets.ISO_8859_1);
    } catch (IOException _) {
      return "";
    }
  }
}
