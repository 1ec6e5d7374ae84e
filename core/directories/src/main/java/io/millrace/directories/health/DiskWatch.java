package io.millrace.directories.health;

import io.millrace.runtime.Clock;
import io.millrace.runtime.DiskMonitor;
import io.millrace.runtime.World;
import java.nio.file.Path;

/// Decides whether one directory hangs or is slow. Ordinary calls raise a suspicion, and probes
/// confirm it: a long sync may only be a large one. A healthy directory is never probed.
///
/// A finding moves leaders, and costs a copy in the ISR. Syncs are slow on ordinary disks too, and
/// pause on busy ones, so they have higher thresholds than other calls.
///
/// Each finding takes several consecutive ticks, so a process pause causes none. Owned by one loop.
public final class DiskWatch {
  private static final long MS = 1_000_000;
  private static final long SUSPECT_NANOS = 5 * MS;
  private static final long SLOW_NANOS = 25 * MS;
  private static final long SUSPECT_SYNC_NANOS = 10 * SUSPECT_NANOS;
  private static final long SLOW_SYNC_NANOS = 10 * SLOW_NANOS;
  private static final long SLOW_FOR_NANOS = 5_000 * MS;
  private static final long STALL_NANOS = 1_000 * MS;
  private static final long SYNC_STALL_NANOS = 4_000 * MS;

  /// While probes succeed, one long sync is more likely to be large than to hang.
  private static final long SINGLE_SYNC_STALL_NANOS = 15_000 * MS;

  private static final long PROBE_INTERVAL_NANOS = 500 * MS;
  private static final int CONFIRMATIONS = 3;

  /// The acknowledgements that depend on the directory's syncs.
  public interface Acknowledgements {
    Acknowledgements NONE = new Acknowledgements() {};

    /// Whether some wait for this directory, and would not if its replicas left their ISRs.
    default boolean canAvoidSyncs() {
      return false;
    }

    /// Whether one has been waiting for the same sync since the previous call.
    default boolean areBlocked() {
      return false;
    }
  }

  private final Clock clock;
  private final DiskMonitor monitor;
  private final DiskProbe probe;
  private final Acknowledgements acks;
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

  public DiskWatch(World world, Path directory, DiskMonitor monitor, Acknowledgements acks) {
    this.clock = world.clock();
    this.monitor = monitor;
    this.probe = new DiskProbe(world, directory, monitor);
    this.acks = acks;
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
    return (syncNanos >= STALL_NANOS && probe.pendingNanos() >= SYNC_STALL_NANOS)
        || (syncNanos >= SINGLE_SYNC_STALL_NANOS && acks.areBlocked());
  }

  private static int count(int consecutive, long latencyNanos) {
    return latencyNanos < 0 ? consecutive : latencyNanos < SUSPECT_NANOS ? 0 : consecutive + 1;
  }

  /// A busy disk has slow syncs. They matter only if a handover would shorten the clients' wait.
  private long relevant(long syncNanos) {
    return syncNanos < 0 || (syncNanos >= SUSPECT_SYNC_NANOS && acks.canAvoidSyncs())
        ? syncNanos
        : 0;
  }

  private void onProbe(DiskProbe.Result result) {
    long syncNanos = relevant(result.syncNanos());
    long latency = Math.max(result.latencyNanos(), syncNanos);
    probedNanos = result.endNanos();
    probeLatencyNanos = latency < SUSPECT_NANOS ? 0 : latency;
    if (result.latencyNanos() < SLOW_NANOS && syncNanos < SLOW_SYNC_NANOS) {
      slowProbes = 0;
    } else if (slowProbes++ == 0) {
      slowSinceNanos = probedNanos - latency;
      sustainedNanos = latency;
    } else {
      sustainedNanos = Math.min(latency, 2 * sustainedNanos);
    }
  }
}
