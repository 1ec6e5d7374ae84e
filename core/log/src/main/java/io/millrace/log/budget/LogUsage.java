package io.millrace.log.budget;

import io.millrace.runtime.DiskFullException;
import org.jspecify.annotations.Nullable;

/// Connects one log to the budgets and the background work of its directory. A log that has not
/// joined, such as the metadata log, has no limits. Used under the log's guard.
public final class LogUsage {
  private @Nullable DirectorySpace space;
  private ProducerBudget.@Nullable Share share;
  private Runnable onActive = () -> {};
  private boolean internal;
  private boolean active;
  private int producers;
  private long producerBytes;

  /// @param onActive runs now, and at the first use after each [#markIdle]
  public void join(DirectorySpace space, ProducerBudget budget, String topic, Runnable onActive) {
    this.space = space;
    // Tiered storage needs its internal topic to free disk space.
    this.internal = topic.startsWith("__");
    this.onActive = onActive;
    share = budget.join(topic);
    share.add(producerBytes);
    active = false;
    markActive();
  }

  /// Returns the log's share of the producer budget. Any thread.
  public synchronized void leave() {
    if (share != null) {
      share.leave(producerBytes);
      share = null;
    }
  }

  /// Has the periodic tasks visit the log.
  public void markActive() {
    if (!active) {
      active = true;
      onActive.run();
    }
  }

  public void markIdle() {
    active = false;
  }

  public void requireSpace(DirectorySpace.Priority priority) throws DiskFullException {
    if (space != null) {
      space.require(internal ? DirectorySpace.Priority.INTERNAL : priority);
    }
  }

  public int segmentBytes(int configured) {
    return space == null ? configured : (int) Math.min(configured, space.maxSegmentBytes());
  }

  public void onAppend(int bytes) {
    markActive();
    if (space != null) {
      space.onAppend(bytes);
    }
  }

  public void onDiskFull(DirectorySpace.Priority priority) {
    if (space != null) {
      space.onWriteFailed(priority);
    }
  }

  /// Without the guard, the result may be slightly outdated.
  public boolean admitsNewProducer() {
    ProducerBudget.Share shared = share;
    return shared == null || internal || shared.admitsAnother(producers);
  }

  public void setProducers(int count, long bytes) {
    producers = count;
    if (bytes != producerBytes) {
      account(bytes);
    }
  }

  private synchronized void account(long bytes) {
    if (share != null) {
      share.add(bytes - producerBytes);
    }
    producerBytes = bytes;
  }
}
