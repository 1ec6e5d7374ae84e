package io.millrace.console.cluster;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// How fast disks fill up, by what was seen of them since somebody looks. A monitor.
final class DiskPace {

  /// A burst of writes is no pace.
  private static final long LEAST_MS = 600_000;

  private static final long MOST_MS = 6 * 3_600_000;

  private record Disk(int broker, String path) {}

  private record Seen(long ms, long free) {}

  private final Map<Disk, Seen> first = new HashMap<>();

  /// Ms until a disk is full; null where it does not fill up, or was not seen for long enough.
  synchronized @Nullable Long fullIn(int broker, String path, long free) {
    long nowMs = System.currentTimeMillis();
    Disk disk = new Disk(broker, path);
    Seen before = first.putIfAbsent(disk, new Seen(nowMs, free));
    if (before == null || nowMs - before.ms < LEAST_MS) {
      return null;
    }
    long filled = before.free - free;
    long ms = nowMs - before.ms;
    if (ms > MOST_MS) {
      first.put(disk, new Seen(nowMs, free));
    }
    return filled <= 0 ? null : (long) ((double) free / filled * ms);
  }
}
