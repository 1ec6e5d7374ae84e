package io.millrace.log.budget;

import io.millrace.log.config.SystemTopics;
import io.millrace.runtime.DiskFullException;
import io.millrace.runtime.budget.Charge;
import org.jspecify.annotations.Nullable;

/// Connects one log to the budgets and the background work of its directory. A log that has not
/// joined, such as the metadata log, has no limits. Used under the log's guard.
public final class LogUsage {
  private @Nullable DirectorySpace space;
  private @Nullable ProducerBudget budget;
  private @Nullable Charge charge;
  private Runnable onActive = () -> {};
  private boolean internal;
  private boolean active;
  private int producers;
  private long producerBytes;

  /// @param onActive runs now, and at the first use after each [#markIdle]
  public void join(DirectorySpace space, ProducerBudget budget, String topic, Runnable onActive) {
    this.space = space;
    // Tiered storage needs its internal topic to free disk space.
    this.internal = SystemTopics.contains(topic);
    this.onActive = onActive;
    this.budget = budget;
    charge = budget.open(topic);
    charge.set(producerBytes);
    active = false;
    markActive();
  }

  /// Returns the log's share of the producer budget. Any thread.
  public void leave() {
    if (charge != null) {
      charge.close();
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
    return budget == null || charge == null || internal || budget.admitsAnother(charge, producers);
  }

  public void onProducerRefused() {
    if (budget != null) {
      budget.recordRefusal();
    }
  }

  public void setProducers(int count, long bytes) {
    producers = count;
    producerBytes = bytes;
    if (charge != null) {
      charge.set(bytes);
    }
  }
}
