package io.millrace.runtime;

import java.util.ArrayList;
import java.util.List;

/// Messages to one loop, delivered in batches: however many are posted while the loop is busy, it
/// is woken once. After each batch the owner's `afterBatch` runs, the moment to flush what the
/// batch produced. Any thread may post; order is kept per caller.
public final class Mailbox {

  /// The loop polls its sockets before it delivers more.
  private static final int MAX_BATCH = 1_024;

  private final EventLoop loop;
  private final Runnable afterBatch;
  private final Runnable delivery = this::deliver;
  private final Object guard = new Object();
  private ArrayList<Runnable> incoming = new ArrayList<>();
  private ArrayList<Runnable> spare = new ArrayList<>();
  private boolean scheduled;
  private boolean delivering;

  public Mailbox(EventLoop loop, Runnable afterBatch) {
    this.loop = loop;
    this.afterBatch = afterBatch;
  }

  public EventLoop loop() {
    return loop;
  }

  /// Whether a batch is being delivered, after which `afterBatch` will run. On the loop.
  public boolean isDelivering() {
    return delivering;
  }

  public void post(Runnable message) {
    synchronized (guard) {
      incoming.add(message);
      if (scheduled) {
        return;
      }
      scheduled = true;
    }
    loop.execute(delivery);
  }

  private void deliver() {
    ArrayList<Runnable> batch;
    synchronized (guard) {
      batch = incoming;
      incoming = spare;
      spare = batch;
      scheduled = false;
    }
    // `spare` is the batch being delivered: a second delivery cannot start before this one ends,
    // since both run on the loop.
    int delivered = 0;
    delivering = true;
    try {
      while (delivered < Math.min(batch.size(), MAX_BATCH)) {
        batch.get(delivered++).run();
      }
    } finally {
      if (delivered < batch.size()) {
        // Also if a message threw. The rest stays ahead of what was posted meanwhile.
        putBack(batch.subList(delivered, batch.size()));
      }
      batch.clear();
      delivering = false;
      afterBatch.run();
    }
  }

  private void putBack(List<Runnable> rest) {
    synchronized (guard) {
      incoming.addAll(0, rest);
      if (scheduled) {
        return;
      }
      scheduled = true;
    }
    loop.executeAfterPoll(delivery);
  }
}
