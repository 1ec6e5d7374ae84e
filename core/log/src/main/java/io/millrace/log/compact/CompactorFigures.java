package io.millrace.log.compact;

import java.util.concurrent.atomic.LongAdder;

/// What compaction has done in this process, for monitoring. Thread-safe.
public final class CompactorFigures {

  private final LongAdder logs = new LongAdder();
  private final LongAdder bytes = new LongAdder();

  void onRead(long more) {
    bytes.add(more);
  }

  void onLog() {
    logs.increment();
  }

  /// Passes over a log that came to their end.
  public long logs() {
    return logs.sum();
  }

  /// Read, each twice: once for its keys, once for what stays.
  public long bytes() {
    return bytes.sum();
  }
}
