package io.millrace.simulation.audit;

import io.millrace.virtual.VirtualWorld;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.ApiException;

/// Once the faults have ended, everything that was begun comes to its end within bounded virtual
/// time.
public record Progress(VirtualWorld world, Timeline timeline) {
  /// @param what was waited for
  public static InvariantBroken missed(String what) {
    return new InvariantBroken(Progress.class, what);
  }

  /// Reads at doubling intervals until the result passes the check. An invariant that breaks during
  /// a read ends the run.
  public <T> void eventually(
      long firstWaitNanos, long limitNanos, Supplier<T> read, Consumer<T> check) {
    long deadlineNanos = world.nanos() + limitNanos;
    for (long waitNanos = firstWaitNanos; ; waitNanos *= 2) {
      boolean isRead = false;
      try {
        T result = read.get();
        isRead = true;
        check.accept(result);
        return;
      } catch (InvariantBroken | ApiException e) {
        if (world.nanos() >= deadlineNanos || (!isRead && e instanceof InvariantBroken)) {
          throw e instanceof InvariantBroken broken ? broken : missed("the final read fails: " + e);
        }
        timeline.tell("run", "not yet: " + e.getMessage());
        world.runFor(Math.min(waitNanos, deadlineNanos - world.nanos()));
      }
    }
  }
}
