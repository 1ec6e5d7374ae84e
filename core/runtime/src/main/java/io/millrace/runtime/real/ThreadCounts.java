package io.millrace.runtime.real;

/// How many threads fit a machine. All but loops begin only when they are needed.
record ThreadCounts(int cores, long heapBytes) {

  private static final int MOST = 64;

  /// One a core, less one for everything else: on two shared cores one loop takes a third less CPU
  /// a request than two. What clients may hold is divided among the loops, so many need a large
  /// heap.
  int loops() {
    return Math.clamp(cores - 1L, 1, Math.clamp(heapBytes / (32 << 20), 16, MOST));
  }

  /// More than syncs keep busy, where the heap has room for the batches that they may open.
  int workers() {
    return Math.clamp(heapBytes / (128 << 20), 4, Math.clamp(cores, 8, MOST));
  }

  int coldReaders() {
    return Math.max(4, loops());
  }
}
