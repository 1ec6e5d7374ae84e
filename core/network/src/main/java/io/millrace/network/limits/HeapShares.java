package io.millrace.network.limits;

/// What follows from the size of the heap.
public final class HeapShares {

  /// Of one decoded request.
  private static final int OF_REQUEST = 16;

  private static final long LEAST_FOR_REQUEST = 16L << 20;

  /// Of one answer.
  private static final int OF_ANSWER = 8;

  /// Of all fetch sessions.
  private static final int OF_SESSIONS = 8;

  /// A partition in a session, with its places in the session's tables and its watcher.
  private static final int SESSION_PARTITION_BYTES = 256;

  private HeapShares() {}

  private static long heapBytes() {
    return Runtime.getRuntime().maxMemory();
  }

  /// Heap bytes that one decoded request may take.
  public static long requestBytes() {
    return Math.max(LEAST_FOR_REQUEST, heapBytes() / OF_REQUEST);
  }

  static long answerBytes() {
    return heapBytes() / OF_ANSWER;
  }

  /// How many partitions all fetch sessions together may hold.
  public static int fetchSessionPartitions() {
    return (int) Math.min(Integer.MAX_VALUE, heapBytes() / OF_SESSIONS / SESSION_PARTITION_BYTES);
  }
}
