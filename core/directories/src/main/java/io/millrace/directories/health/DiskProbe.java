package io.millrace.directories.health;

import io.millrace.runtime.Clock;
import io.millrace.runtime.Disk;
import io.millrace.runtime.DiskFile;
import io.millrace.runtime.DiskMonitor;
import io.millrace.runtime.Workers;
import io.millrace.runtime.World;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Times one call of each kind on a small temporary file, without the time that it waits for a CPU.
/// Owned by one loop.
final class DiskProbe {
  private static final String NAME = ".disk-probe";
  private static final int BYTES = 512;

  /// @param latencyNanos of the slowest call other than the sync
  record Result(long endNanos, long latencyNanos, long syncNanos) {}

  private final Disk disk;
  private final DiskMonitor monitor;
  private final Clock clock;
  private final Workers thread;
  private final Path directory;
  private boolean running;
  private long startNanos;
  private volatile @Nullable Result result;

  DiskProbe(World world, Path directory, DiskMonitor monitor) {
    this.disk = world.disk();
    this.monitor = monitor;
    this.clock = world.clock();
    this.thread = world.dedicatedWorkers("disk-probe", 1);
    this.directory = directory;
  }

  void maybeStart() {
    if (!running) {
      running = true;
      startNanos = clock.nanos();
      thread.execute(() -> result = run());
    }
  }

  long pendingNanos() {
    return running ? clock.nanos() - startNanos : 0;
  }

  /// Returns each result once.
  @Nullable Result poll() {
    Result done = result;
    // In the virtual world, a job runs ahead of the clock.
    if (done == null || clock.nanos() < done.endNanos()) {
      return null;
    }
    result = null;
    running = false;
    return done;
  }

  private Result run() {
    Path path = directory.resolve(NAME + ".tmp");
    Path renamed = directory.resolve(NAME);
    long slowest = 0;
    long sync = 0;
    try {
      Stopwatch opening = start();
      DiskFile file = disk.open(path);
      slowest = elapsed(opening);
      try {
        slowest = Math.max(slowest, time(() -> file.write(ByteBuffer.allocate(BYTES), 0)));
        slowest = Math.max(slowest, time(() -> file.read(ByteBuffer.allocate(BYTES), 0)));
        sync = time(file::sync);
      } finally {
        file.release();
        slowest = Math.max(slowest, time(() -> disk.rename(path, renamed)));
        disk.delete(renamed);
      }
    } catch (IOException _) {
      // The disk has responded. The logs report a full or failed one.
    }
    return new Result(clock.nanos(), slowest, sync);
  }

  private interface Call {
    void run() throws IOException;
  }

  private long time(Call call) throws IOException {
    Stopwatch watch = start();
    call.run();
    return elapsed(watch);
  }

  private record Stopwatch(long cpuWaitNanos, long startNanos) {}

  private Stopwatch start() {
    return new Stopwatch(monitor.cpuWaitNanos(), clock.nanos());
  }

  private long elapsed(Stopwatch watch) {
    long nanos = clock.nanos() - watch.startNanos();
    return Math.max(0, nanos - (monitor.cpuWaitNanos() - watch.cpuWaitNanos()));
  }
}
