package io.millrace.network.request.memory;

import io.millrace.runtime.MemoryLimits;

/// How the memory of the process is divided among what clients cause. The rest belongs to the node:
/// replication, its log, its metadata.
///
/// | share | memory | what it holds |
/// |---|---|---|
/// | [#requestBytes] | half of the direct memory | large requests that are being received |
/// | [#loopBytes] | an eighth of it, divided among the loops | small unfinished requests, unread answers |
/// | [#heapBytes] | a quarter of the heap | decoded requests, large answers |
///
/// @param requestBytes also bounded by `queued.max.request.bytes`
/// @param loopBytes of one loop; twice as much while all that hold it are active
public record MemoryShares(long requestBytes, long loopBytes, long heapBytes) {

  /// The part of [#requestBytes] that clients may have, all together, who have not signed in.
  private static final int UNAUTHENTICATED_PART = 8;

  /// A decoded request takes about so many times its bytes.
  public static final int DECODED = 4;

  private static final int LARGEST_BUFFER = Integer.MAX_VALUE - (1 << 20);

  /// @param queuedMaxRequestBytes `queued.max.request.bytes`, no bound where not positive
  public static MemoryShares of(MemoryLimits memory, long queuedMaxRequestBytes, int loops) {
    // A request moves to its last buffer when a quarter of it has come, and then has both.
    long requests = memory.directBytes() / 2 * 4 / 5;
    return new MemoryShares(
        queuedMaxRequestBytes > 0 ? Math.min(requests, queuedMaxRequestBytes) : requests,
        memory.directBytes() / 8 / loops,
        memory.heapBytes() / 4);
  }

  /// The direct memory with which [#requestBytes] is at least `requestBytes`.
  static long directBytesFor(long requestBytes) {
    return Math.ceilDiv(requestBytes * 5, 4) * 2;
  }

  /// For large requests of clients that have not signed in.
  public long unauthenticatedBytes() {
    return requestBytes / UNAUTHENTICATED_PART;
  }

  /// The largest request that can be received.
  int largestRequest(int socketRequestMaxBytes) {
    return (int) Math.min(Math.min(socketRequestMaxBytes, requestBytes), LARGEST_BUFFER);
  }

  /// The largest request that can be decoded to objects, as all are but Produce and Fetch.
  int largestDecoded(int socketRequestMaxBytes) {
    return (int) Math.min(largestRequest(socketRequestMaxBytes), heapBytes / DECODED);
  }
}
