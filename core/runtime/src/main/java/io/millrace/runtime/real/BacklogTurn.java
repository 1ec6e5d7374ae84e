package io.millrace.runtime.real;

import io.millrace.runtime.Application;
import io.millrace.runtime.scheduling.LoopScheduler;
import io.millrace.runtime.scheduling.WorkClass;

/// Lets one connection send older records only in its turns, a megabyte in each.
final class BacklogTurn {

  private static final int TURN_BYTES = 1 << 20;

  private final LoopScheduler scheduler;
  private final LoopScheduler.Task task;
  private WorkClass workClass = WorkClass.BACKLOG;
  private Application application = Application.UNKNOWN;
  private int bytesLeft;

  BacklogTurn(LoopScheduler scheduler, Runnable send) {
    this.scheduler = scheduler;
    this.task =
        new LoopScheduler.Task(() -> {
          bytesLeft = TURN_BYTES;
          send.run();
          bytesLeft = 0;
        });
  }

  void scheduleAs(WorkClass newClass, Application newApplication) {
    workClass = newClass;
    application = newApplication;
  }

  /// Whether these bytes may be sent now. If not, a turn is requested.
  boolean tryTake(int bytes) {
    if (bytesLeft <= 0) {
      scheduler.submit(task, workClass, application);
      return false;
    }
    bytesLeft -= bytes;
    return true;
  }

  boolean isWaiting() {
    return task.isQueued();
  }

  void cancel() {
    scheduler.cancel(task);
  }
}
