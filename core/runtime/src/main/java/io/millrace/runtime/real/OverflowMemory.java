package io.millrace.runtime.real;

import io.millrace.runtime.MemoryLimits;

/// The budget for large responses of other nodes, which are received outside of the direct memory.
///
/// A follower must take every batch that its leader has accepted, also from a leader with more
/// memory and from several leaders at once, without taking the memory of its own clients.
/// Thread-safe.
final class OverflowMemory {

  /// Responses up to this fraction of the direct memory are received there.
  private static final int DIRECT_PART = 8;

  private final MemoryLimits limits;
  private long used;

  OverflowMemory(MemoryLimits limits) {
    this.limits = limits;
  }

  boolean isFor(int responseBytes) {
    return responseBytes > limits.directBytes() / DIRECT_PART;
  }

  /// All responses together may take as much as the direct memory, and a single one as much as the
  /// heap.
  synchronized boolean reserve(int bytes) {
    if (used + bytes > limits.directBytes() && (used > 0 || bytes > limits.heapBytes())) {
      return false;
    }
    used += bytes;
    return true;
  }

  synchronized void release(int bytes) {
    used -= bytes;
  }
}
