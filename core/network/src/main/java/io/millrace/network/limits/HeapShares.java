package io.millrace.network.limits;

/// What follows from the size of the heap.
public final class HeapShares {

  /// Of one decoded request.
  private static final int OF_REQUEST = 16;

  private static final long LEAST_FOR_REQUEST = 16L << 20;

  /// Of one answer.
  private static final int OF_ANSWER = 8;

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
}
