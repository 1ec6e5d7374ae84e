package io.millrace.log.budget;

import io.millrace.runtime.DiskFullException;
import org.jspecify.annotations.Nullable;

/// Connects one log to the budgets and the background work of its directory. A log that has not
/// joined, such as the metadata log, has no limits. Used under the log's guard.
public final class LogUsage {
  private @Nullable DirectorySpace space;
  private @Nullable ProducerBudget budget;
  private Runnable onActive = () -> {};
  private boolean internal;
  private boolean active;
  private int producers;

  /// @param internal whether the log belongs to an internal topic
  /// @param onActive runs now, and at the first use after each [#markIdle]
  public void join(
      DirectorySpace space, ProducerBudget budget, boolean internal, Runnable onActive) {
    this.space = space;
    this.budget = budget;
    this.internal = internal;
    this.onActive = onActive;
    budget.add(producers);
    active = false;
    markActive();
  }

  /// Returns the log's share of the producer budget. Any thread.
  public synchronized void leave() {
    if (budget != null) {
      budget.add(-producers);
      budget = null;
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

  public void onDiskFull() {
    if (space != null) {
      space.onWriteFailed();
    }
  }

  public boolean admitsNewProducer() {
    ProducerBudget shared = budget;
    return shared == null || internal || shared.admitsAnother(producers);
  }

  public void setProducers(int count) {
    if (count != producers) {
      account(count);
    }
  }

  private synchronized void account(int count) {
    if (budget != null) {
      budget.add(count - producers);
    }
    producers = count;
  }
}
