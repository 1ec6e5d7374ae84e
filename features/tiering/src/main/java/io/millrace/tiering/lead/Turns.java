package io.millrace.tiering.lead;

import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.function.IntSupplier;

/// Lets only so many do something at a time, in the order in which they ask.
public final class Turns {

  private final Executor lane;
  private final IntSupplier atOnce;
  private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
  private int taken;

  public Turns(Executor lane, IntSupplier atOnce) {
    this.lane = lane;
    this.atOnce = atOnce;
  }

  /// @param then runs in a later step, and must see to [#giveBack]
  public void take(Runnable then) {
    waiting.add(then);
    grant();
  }

  public void giveBack() {
    taken--;
    grant();
  }

  private void grant() {
    while (!waiting.isEmpty() && taken < atOnce.getAsInt()) {
      taken++;
      lane.execute(waiting.remove());
    }
  }
}
