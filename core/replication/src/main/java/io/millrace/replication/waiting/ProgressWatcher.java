package io.millrace.replication.waiting;

import io.millrace.runtime.Mailbox;
import java.util.concurrent.atomic.AtomicBoolean;

/// A watcher that stays until it is removed, and hears of moves on its own loop. However often
/// partitions move on while that loop is busy, it is told once.
///
/// It is not told what moved: it looks itself, so that it always sees the latest state.
public abstract class ProgressWatcher implements Watcher, Runnable {

  private final Mailbox mailbox;
  private final AtomicBoolean signalled = new AtomicBoolean();

  protected ProgressWatcher(Mailbox mailbox) {
    this.mailbox = mailbox;
  }

  /// On the watcher's own loop, some time after the change.
  protected abstract void onProgress();

  @Override
  public final boolean leavesWhenTold() {
    return false;
  }

  @Override
  public final void signal() {
    if (signalled.compareAndSet(false, true)) {
      mailbox.post(this);
    }
  }

  @Override
  public final void run() {
    signalled.set(false);
    onProgress();
  }
}
