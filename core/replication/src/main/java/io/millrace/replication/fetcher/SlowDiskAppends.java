package io.millrace.replication.fetcher;

import io.millrace.replication.follower.FetchedOutcome;
import io.millrace.replication.follower.FetchedPartition;
import io.millrace.runtime.EventLoop;
import java.nio.ByteBuffer;

/// Appends fetched records on workers, because their disk is too slow for a loop. The fetcher holds
/// the partition meanwhile, and continues with the others. Owned by the fetcher's loop.
final class SlowDiskAppends {
  /// Beyond this many copied bytes, records are dropped and fetched again later.
  static final int MAX_PENDING_BYTES = 4 << 20;

  private static final int HEAP_PART = 4;

  /// Runs on the loop, with the copy of the response.
  @FunctionalInterface
  interface Completion {
    void accept(FetchedOutcome outcome, FetchedPartition fetched, ByteBuffer records);
  }

  private final FetcherHost host;
  private final EventLoop loop;
  private long pendingBytes;

  SlowDiskAppends(FetcherHost host, EventLoop loop) {
    this.host = host;
    this.loop = loop;
  }

  /// Whether the heap has room for a copy of so many bytes.
  boolean canCopy(int bytes) {
    return bytes <= host.world().memory().heapBytes() / HEAP_PART;
  }

  /// @param response lent for this call
  /// @return false if too many bytes are pending
  boolean submit(
      FollowedPartition one,
      long offset,
      FetchedPartition fetched,
      ByteBuffer response,
      Completion then) {
    if (pendingBytes >= MAX_PENDING_BYTES) {
      return false;
    }
    FetchedPartition copy = fetched.detached();
    ByteBuffer records =
        ByteBuffer.allocate(copy.recordsLength)
            .put(0, response.duplicate().clear(), fetched.recordsAt, copy.recordsLength);
    pendingBytes += copy.recordsLength;
    host.slowAppends(one.partition)
        .execute(() -> {
          copy.worker = Thread.currentThread();
          FetchedOutcome outcome =
              one.partition.following().onFetched(one.leaderEpoch, offset, copy, records);
          one.partition.afterDiskCall();
          loop.execute(() -> {
            pendingBytes -= copy.recordsLength;
            then.accept(outcome, copy, records);
          });
        });
    return true;
  }
}
