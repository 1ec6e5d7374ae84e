package io.millrace.log.budget;

import java.util.concurrent.atomic.AtomicLong;

/// Bounds the heap for producer state over all replicas of a node. Thread-safe.
///
/// | share in use | effect |
/// |---|---|
/// | a quarter | a sweep each minute counts how long producers are idle |
/// | a half | the sweep expires producers that are idle for [#IDLE_SWEEPS] minutes |
/// | all | leaders refuse producers that are new to a partition |
///
/// The state of an active producer is never dropped.
public final class ProducerBudget {
  public static final long SWEEP_INTERVAL_MS = 60_000;

  /// Three times the longest default delivery timeout of common clients, so no retry is pending.
  public static final int IDLE_SWEEPS = 15;

  /// One producer in one replica, measured with a class histogram.
  public static final int ENTRY_BYTES = 330;

  /// Each partition admits this many, so that one application cannot lock out all others.
  private static final int GUARANTEED_PRODUCERS = 16;

  private final long limitBytes;
  private final AtomicLong entries = new AtomicLong();

  ProducerBudget(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  public long limitBytes() {
    return limitBytes;
  }

  public long usedBytes() {
    return entries.get() * ENTRY_BYTES;
  }

  public boolean needsSweep() {
    return usedBytes() > limitBytes / 4;
  }

  public boolean needsExpiry() {
    return usedBytes() > limitBytes / 2;
  }

  boolean admitsAnother(int producersOfLog) {
    return producersOfLog < GUARANTEED_PRODUCERS || usedBytes() < limitBytes;
  }

  void add(int producers) {
    entries.addAndGet(producers);
  }
}
