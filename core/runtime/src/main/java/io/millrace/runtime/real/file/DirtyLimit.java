package io.millrace.runtime.real.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// How many dirty bytes Linux lets this process have before it stops the threads that write.
///
/// That point lies halfway between the thresholds of `vm.dirty_background_ratio` and
/// `vm.dirty_ratio`. A control group (version 2) with a memory limit gets the same share of its own
/// memory.
final class DirtyLimit {

  /// Below, a few large requests would fill it.
  private static final long LEAST_BYTES = 64L << 20;

  private static final String UNIFIED = "0::/";

  private final Path root;
  private final int pageBytes;

  /// @param root where `proc` and `sys` lie
  DirtyLimit(Path root, int pageBytes) {
    this.root = root;
    this.pageBytes = pageBytes;
  }

  /// [Long#MAX_VALUE] where the system does not tell.
  long bytes() {
    try {
      String figures = read("proc/vmstat");
      long pages =
          (number(figures, "nr_dirty_threshold") + number(figures, "nr_dirty_background_threshold"))
              / 2;
      return Math.max(LEAST_BYTES, (long) (pages * pageBytes * shareOfMemory()));
    } catch (IOException | NumberFormatException e) {
      return Long.MAX_VALUE;
    }
  }

  /// Of the machine's memory for files, what the control group may use.
  private double shareOfMemory() throws IOException {
    long limit = groupLimit();
    if (limit == Long.MAX_VALUE) {
      return 1;
    }
    long own = limit - 1024 * number(read("proc/self/status"), "RssAnon:");
    return Math.min(1, own / (1024.0 * number(read("proc/meminfo"), "MemAvailable:")));
  }

  /// The lowest limit of the process's group and of those above it.
  private long groupLimit() throws IOException {
    Path top = root.resolve("sys/fs/cgroup");
    Path group =
        read("proc/self/cgroup")
            .lines()
            .filter(line -> line.startsWith(UNIFIED))
            .map(line -> top.resolve(line.substring(UNIFIED.length())).normalize())
            .findFirst()
            .orElse(top);
    long lowest = Long.MAX_VALUE;
    for (; group != null && group.startsWith(top); group = group.getParent()) {
      lowest = Math.min(lowest, limitIn(group.resolve("memory.max")));
      lowest = Math.min(lowest, limitIn(group.resolve("memory.high")));
    }
    return lowest;
  }

  private static long limitIn(Path file) throws IOException {
    String value = Files.exists(file) ? Files.readString(file).strip() : "max";
    return value.equals("max") ? Long.MAX_VALUE : Long.parseLong(value);
  }

  private String read(String file) throws IOException {
    return Files.readString(root.resolve(file));
  }

  private static long number(String text, String name) throws IOException {
    return ProcFields.number(text, name).orElseThrow(() -> new IOException("no " + name));
  }
}
