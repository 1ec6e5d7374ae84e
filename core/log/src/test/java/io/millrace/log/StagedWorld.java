package io.millrace.log;

import io.millrace.runtime.Clock;
import io.millrace.runtime.Disk;
import io.millrace.runtime.Entropy;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.MemoryLimits;
import io.millrace.runtime.Network;
import io.millrace.runtime.Workers;
import io.millrace.runtime.World;
import io.millrace.runtime.budget.Budgets;
import io.millrace.runtime.real.RealWorld;
import io.millrace.virtual.VirtualWorld;
import java.util.List;

/// A world with the real disk, in which time stands still and no loop runs.
final class StagedWorld implements World, AutoCloseable {

  /// A Sunday in November 2026.
  static final long START_MS = 1_795_000_000_000L;

  private final Budgets budgets = new Budgets(MemoryLimits.USUAL.heapBytes());
  private final World stopped =
      VirtualWorld.builder(7).epochMs(START_MS).loops(1).build().node("n");
  private final RealWorld real = RealWorld.builder().build();

  long nowMs() {
    return clock().wallMs();
  }

  @Override
  public Clock clock() {
    return stopped.clock();
  }

  @Override
  public Budgets budgets() {
    return budgets;
  }

  @Override
  public Entropy entropy() {
    return stopped.entropy();
  }

  @Override
  public Disk disk() {
    return real.disk();
  }

  @Override
  public Network network() {
    return real.network();
  }

  @Override
  public List<EventLoop> loops() {
    return stopped.loops();
  }

  @Override
  public EventLoop dedicatedLoop(String name) {
    return stopped.dedicatedLoop(name);
  }

  @Override
  public Workers workers() {
    return stopped.workers();
  }

  @Override
  public void close() {
    real.close();
  }
}
