package io.millrace.runtime.real;

import io.millrace.runtime.FaultHandler;
import io.millrace.runtime.Invariant;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Threads that serve as long as the process: how they begin and end.
final class Threads {

  private static final Logger LOG = LoggerFactory.getLogger(Threads.class);

  /// A step that hangs (a device that does not answer) must not hold up the end of the process.
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  private Threads() {}

  /// A thread whose work catches what its steps throw. Should it end by something else, such as a
  /// queue that cannot grow, its steps would wait for ever: the node must end.
  static Thread unstarted(String name, FaultHandler faults, Runnable work) {
    return Thread.ofPlatform()
        .name(name)
        .daemon()
        .uncaughtExceptionHandler((_, thrown) ->
            faults.onFault(name, Invariant.broken("a thread of the node has ended", thrown)))
        .unstarted(work);
  }

  /// Waits for the end of a thread that was told to stop, though not forever; also when
  /// interrupted, and the interrupt is kept for the caller.
  static void join(Thread thread) {
    boolean interrupted = false;
    while (true) {
      try {
        if (!thread.join(PATIENCE)) {
          LOG.warn("{} did not stop; continuing without it", thread.getName());
        }
        break;
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
