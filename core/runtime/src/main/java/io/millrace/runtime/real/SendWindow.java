package io.millrace.runtime.real;

import io.millrace.runtime.Connection;

/// How much a connection may copy to direct memory ahead of its socket. The rest of a response
/// waits in its files or on the heap. One per loop.
///
/// The window shrinks as slow readers use up the loop's budget. It never closes, so stalled readers
/// cannot block the others. Small pieces cost more CPU, so a connection whose socket has room for a
/// larger piece borrows the memory for it. That piece leaves at once, so few loans are needed.
final class SendWindow {

  static final int MIN_BYTES = 4 * 1024;
  private static final int TLS_RECORD_BYTES = 16 * 1024;

  static final int MAX_LOANS = 8;

  private final long budgetBytes;
  private long usedBytes;
  private int loans;

  SendWindow(long budgetBytes) {
    this.budgetBytes = budgetBytes;
  }

  long bytes() {
    return usedBytes > 2 * budgetBytes
        ? MIN_BYTES
        : Math.clamp((budgetBytes - usedBytes) / 2, TLS_RECORD_BYTES, Connection.HIGH_MARK);
  }

  boolean hasLoanLeft() {
    return loans < MAX_LOANS;
  }

  void borrow() {
    loans++;
  }

  void repay() {
    loans--;
  }

  long usedBytes() {
    return usedBytes;
  }

  /// A connection's unsent output takes more direct memory, or less.
  void add(long bytes) {
    usedBytes += bytes;
  }
}
