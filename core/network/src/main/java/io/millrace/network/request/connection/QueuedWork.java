package io.millrace.network.request.connection;

import org.jspecify.annotations.Nullable;

/// Times a request's work on another thread. Created and read on the connection's loop.
final class QueuedWork implements Runnable {

  private static final long NOT_YET = Long.MIN_VALUE;

  private final LoopContext context;
  private final Runnable work;
  private final long earlierQueueNanos;
  private final long earlierRunNanos;
  private final long submittedNanos;
  private volatile long startedNanos = NOT_YET;
  private volatile long endedNanos = NOT_YET;

  /// @param earlier work of the same request, whose times are included
  QueuedWork(LoopContext context, Runnable work, @Nullable QueuedWork earlier) {
    this.context = context;
    this.work = work;
    this.earlierQueueNanos = earlier == null ? 0 : earlier.queueNanos();
    this.earlierRunNanos = earlier == null ? 0 : earlier.runNanos();
    this.submittedNanos = context.nanos();
  }

  @Override
  public void run() {
    startedNanos = context.nanos();
    work.run();
    endedNanos = context.nanos();
  }

  boolean isWaiting() {
    return startedNanos == NOT_YET;
  }

  long queueNanos() {
    return earlierQueueNanos + orNow(startedNanos) - submittedNanos;
  }

  /// The response may reach the loop before the work has returned.
  long runNanos() {
    return earlierRunNanos + (isWaiting() ? 0 : orNow(endedNanos) - startedNanos);
  }

  private long orNow(long nanos) {
    return nanos == NOT_YET ? context.nanos() : nanos;
  }
}
