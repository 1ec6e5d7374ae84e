package io.millrace.simulation.cluster;

import io.millrace.virtual.VirtualWorld;

/// What a run does to its world from outside, at virtual times: between two steps of its nodes, or
/// while a worker's job waits for its disk.
public final class Agenda {

  private final VirtualWorld world;

  public Agenda(VirtualWorld world) {
    this.world = world;
  }

  public void at(long nanos, Runnable action) {
    world.at(nanos, action);
  }

  public void after(long nanos, Runnable action) {
    at(world.nanos() + nanos, action);
  }

  /// Lets the world run until then.
  public void runUntil(long nanos) {
    world.runFor(Math.max(0, nanos - world.nanos()));
  }
}
