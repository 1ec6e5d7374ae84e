package io.millrace.directories.health;

import io.millrace.runtime.Clock;
import io.millrace.runtime.DiskMonitor;
import io.millrace.runtime.World;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;

/// Decides whether one directory hangs or is slow. Ordinary calls raise a suspicion, and probes
/// confirm it: a long sync may only be a large one. A healthy directory is never probed.
///
/// Each finding takes several consecutive ticks, so a process pause causes none. Owned by one loop.
public final class DiskWatch {
  private static final long MS = 1_000_000;
  private static final long SUSPECT_NANOS = 5 * MS;
  private static final long SLOW_NANOS = 25 * MS;
  private static final long SLOW_FOR_NANOS = 5_000 * MS;
  private static final long STALL_NANOS = 1_000 * MS;
  private static final long BACKGROUND_STALL_NANOS = 4_000 * MS;

  /// While probes succeed, one long sync is more likely to be large than to hang.
  private static final long SINGLE_SYNC_STALL_NANOS = 15_000 * MS;

  private static final long PROBE_INTERVAL_NANOS = 500 * MS;
  private static final int CONFIRMATIONS = 3;

  private final Clock clock;
  private final DiskMonitor monitor;
  private final DiskProbe probe;
  private final BooleanSupplier awaitsSyncs;
  private final HoldDown stalled = new HoldDown();
  private final HoldDown slow = new HoldDown();
  private int stalledTicks;
  private int suspectCalls;
  private int suspectSyncs;
  private int slowProbes;
  private long slowSinceNanos;
  private long probedNanos;
  private long probeLatencyNanos;
  private long sustainedNanos;
  private long pendingNanos;

  /// @param awaitsSyncs whether acknowledgements wait for this directory's syncs
  public DiskWatch(World world, Path directory, DiskMonitor monitor, BooleanSupplier awaitsSyncs) {
    this.clock = world.clock();
    this.monitor = monitor;
    this.probe = new DiskProbe(world, directory, monitor);
    this.awaitsSyncs = awaitsSyncs;
    this.probedNanos = clock.nanos();
  }

  public boolean isStalled() {
    return stalled.isActive();
  }

  /// The latency of a directory that has been slow for several seconds; otherwise 0.
  public long sustainedNanos() {
    return slow.isActive() ? sustainedNanos : 0;
  }

  /// The current latency, if it is unusual; otherwise 0.
  public long recentNanos() {
    return Math.max(probeLatencyNanos, pendingNanos);
  }

  public void onTick() {
    long now = clock.nanos();
    DiskMonitor.Sample sample = monitor.sample();
    if (probe.poll() instanceof DiskProbe.Result result) {
      onProbe(result);
    }
    long oldest = Math.max(sample.pendingNanos(), sample.pendingSyncNanos());
    pendingNanos = Math.max(sample.pendingNanos(), probe.pendingNanos());
    if (pendingNanos < PROBE_INTERVAL_NANOS) {
      pendingNanos = 0;
    }
    stalledTicks = hangs(sample) ? stalledTicks + 1 : 0;
    stalled.update(stalledTicks >= CONFIRMATIONS, now);
    slow.update(
        slowProbes >= CONFIRMATIONS
            && probedNanos - slowSinceNanos >= (slow.isActive() ? 0 : SLOW_FOR_NANOS),
        now);
    suspectCalls = count(suspectCalls, sample.latencyNanos());
    suspectSyncs = count(suspectSyncs, relevant(sample.syncLatencyNanos()));
    boolean suspect =
        oldest >= PROBE_INTERVAL_NANOS
            || Math.max(suspectCalls, suspectSyncs) >= CONFIRMATIONS
            || probeLatencyNanos > 0
            || monitor.isSlow()
            || stalled.isActive()
            || slow.isActive();
    if (suspect && now - probedNanos >= PROBE_INTERVAL_NANOS) {
      probe.maybeStart();
    }
  }

  private boolean hangs(DiskMonitor.Sample sample) {
    if (sample.pendingNanos() >= STALL_NANOS) {
      return true;
    }
    long syncNanos = sample.pendingSyncNanos();
    if (syncNanos < STALL_NANOS) {
      return false;
    }
    return awaitsSyncs.getAsBoolean()
        ? probe.pendingNanos() >= STALL_NANOS || syncNanos >= SINGLE_SYNC_STALL_NANOS
        : probe.pendingNanos() >= BACKGROUND_STALL_NANOS;
  }

  private static int count(int consecutive, long latencyNanos) {
    return latencyNanos < 0 ? consecutive : latencyNanos < SUSPECT_NANOS ? 0 : consecutive + 1;
  }

  /// A busy disk has slow syncs. They matter only if clients wait for them.
  private long relevant(long syncNanos) {
    return syncNanos < SUSPECT_NANOS || awaitsSyncs.getAsBoolean() ? syncNanos : 0;
  }

  private void onProbe(DiskProbe.Result result) {
    long latency = Math.max(result.latencyNanos(), relevant(result.syncNanos()));
    probedNanos = result.endNanos();
    probeLatencyNanos = latency < SUSPECT_NANOS ? 0 : latency;
    if (latency < SLOW_NANOS) {
      slowProbes = 0;
    } else if (slowProbes++ == 0) {
      slowSinceNanos = probedNanos - latency;
      sustainedNanos = latency;
    } else {
      sustainedNanos = Math.min(latency, 2 * sustainedNanos);
    }
  }
}
