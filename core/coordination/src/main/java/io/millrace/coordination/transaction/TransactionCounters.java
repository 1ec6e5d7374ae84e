package io.millrace.coordination.transaction;

import java.util.concurrent.atomic.LongAdder;

/// What a coordinator of transactions has done since the process started, for monitoring. Any
/// thread.
public final class TransactionCounters {

  private final LongAdder timeouts = new LongAdder();
  private final LongAdder stateErrors = new LongAdder();
  private final LongAdder commits = new LongAdder();
  private final LongAdder commitMs = new LongAdder();

  void onTimeouts(int transactions) {
    timeouts.add(transactions);
  }

  void onStateError() {
    stateErrors.increment();
  }

  /// All partitions of a committed transaction know of it.
  void onCommitted(long ms) {
    commits.increment();
    commitMs.add(ms);
  }

  /// Transactions aborted because they were open for too long.
  public long timeouts() {
    return timeouts.sum();
  }

  /// Requests that did not fit the state of their transaction.
  public long stateErrors() {
    return stateErrors.sum();
  }

  /// Milliseconds from a decision to commit until all partitions knew of it, on average; 0 where
  /// nothing was committed.
  public double commitMsOnAverage() {
    long count = commits.sum();
    return count == 0 ? 0 : (double) commitMs.sum() / count;
  }
}
