package io.millrace.replication.waiting;

import io.millrace.runtime.Mailbox;
import java.util.concurrent.atomic.AtomicBoolean;

/// A watcher that is notified on its own loop, once for any number of changes while that loop is
/// busy.
///
/// It reads the partitions itself, so it always sees their latest state.
public abstract class ProgressWatcher implements Watcher, Runnable {

  private final Mailbox mailbox;
  private final AtomicBoolean signalled = new AtomicBoolean();

  protected ProgressWatcher(Mailbox mailbox) {
    this.mailbox = mailbox;
  }

  /// On the watcher's own loop, some time after the change.
  protected abstract void onProgress();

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
