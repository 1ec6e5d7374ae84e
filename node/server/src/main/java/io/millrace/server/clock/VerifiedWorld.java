package io.millrace.server.clock;

import io.millrace.runtime.Disk;
import io.millrace.runtime.Entropy;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.MemoryLimits;
import io.millrace.runtime.Network;
import io.millrace.runtime.ObjectStore;
import io.millrace.runtime.Workers;
import io.millrace.runtime.World;
import io.millrace.runtime.budget.Budgets;
import java.util.List;
import java.util.Optional;

/// A world with a [VerifiedClock].
public record VerifiedWorld(World machine, VerifiedClock clock) implements World {

  @Override
  public Entropy entropy() {
    return machine.entropy();
  }

  @Override
  public Budgets budgets() {
    return machine.budgets();
  }

  @Override
  public Disk disk() {
    return machine.disk();
  }

  @Override
  public Network network() {
    return machine.network();
  }

  @Override
  public List<EventLoop> loops() {
    return machine.loops();
  }

  @Override
  public EventLoop serviceLoop(String name) {
    return machine.serviceLoop(name);
  }

  @Override
  public EventLoop dedicatedLoop(String name) {
    return machine.dedicatedLoop(name);
  }

  @Override
  public EventLoop backgroundLoop(String name) {
    return machine.backgroundLoop(name);
  }

  @Override
  public Workers workers() {
    return machine.workers();
  }

  @Override
  public Workers dedicatedWorkers(String name, int threads) {
    return machine.dedicatedWorkers(name, threads);
  }

  @Override
  public Optional<ObjectStore> objectStore() {
    return machine.objectStore();
  }

  @Override
  public MemoryLimits memory() {
    return machine.memory();
  }

  @Override
  public void tidyUp() {
    machine.tidyUp();
  }

  @Override
  public EventLoop controlLoop() {
    return machine.controlLoop();
  }
}
