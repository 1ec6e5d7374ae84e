package io.millrace.coordination.log;

import io.millrace.log.append.AppendOrigin;
import io.millrace.replication.partition.Verification;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.LongConsumer;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.server.common.TransactionVersion;
import org.jspecify.annotations.Nullable;

/// One partition of a coordinator's topic, as its shard needs it: led by this node when it was
/// looked up. All methods may be called from any thread; none but [#read] waits for a device.
public interface CoordinatorLog {

  /// Appends whole batches as the leader of [#leaderEpoch]. Offsets and epoch are set by the log;
  /// the buffer may be reused once this returns.
  ///
  /// @param origin [AppendOrigin#COORDINATOR] or [AppendOrigin#LATEST_MARKER]
  Appended append(MemoryRecords batches, AppendOrigin origin);

  /// By which rule a log takes the marker of a transaction, or another batch of a coordinator's.
  ///
  /// @param transactionVersion that the client speaks (KIP-890)
  static AppendOrigin originOf(short transactionVersion) {
    return transactionVersion >= TransactionVersion.TV_2.featureLevel()
        ? AppendOrigin.LATEST_MARKER
        : AppendOrigin.COORDINATOR;
  }

  /// The epoch that this node leads the partition in; in a later one it is another log.
  int leaderEpoch();

  /// See [io.millrace.replication.partition.Appends#beginVerification].
  Verification beginVerification(long producerId, short epoch, boolean bumps, Object token);

  /// See [io.millrace.replication.partition.Appends#confirm].
  void confirm(long producerId, Object token);

  /// Puts whole batches, up to the log end, into `into` as far as they fit, the first of which ends
  /// behind `offset` (and may begin before it). Blocks: on workers only.
  Found read(long offset, ByteBuffer into) throws IOException;

  /// The batch at `offset` cannot be used. The scrub should check it for corruption.
  default void suspect(long offset) {}

  /// The batch at `offset` has a valid checksum but cannot be decoded. Requests another replica's
  /// copy. Blocks: on workers only.
  default void replace(long offset) {}

  /// Records for `health` where the load is blocked; -1 if it is not.
  default void blockedAt(long offset) {}

  /// Whether the operator has given up the batch with this base offset.
  default boolean skips(long offset) {
    return false;
  }

  /// Moves the log start to a committed offset. A compacted log refuses.
  default Errors deleteBefore(long offset) {
    return Errors.POLICY_VIOLATION;
  }

  /// Bytes a batch may have at most (`max.message.bytes`).
  int maxBatchBytes();

  long logStartOffset();

  long logEndOffset();

  long highWatermark();

  /// Tells `listener` the high watermark now and whenever it has moved, never backwards, until it
  /// is removed or this node no longer leads the partition; after that never again. It is called on
  /// any thread, the appending one too, and must only leave a message.
  void addHighWatermarkListener(LongConsumer listener);

  void removeHighWatermarkListener(LongConsumer listener);

  /// Runs `then`, once: when everything below `endOffset` is committed, or when this node can no
  /// longer have that happen, since it does not lead the partition. On any thread, as listeners.
  void awaitCommit(long endOffset, Runnable then);

  /// What became of an append.
  ///
  /// @param error [Errors#NONE], or why nothing was written
  /// @param message more on the error, for people
  /// @param nextOffset the log end right after the batches; meaningless with an error
  record Appended(Errors error, @Nullable String message, long nextOffset) {

    public static Appended upTo(long nextOffset) {
      return new Appended(Errors.NONE, null, nextOffset);
    }

    public static Appended refused(Errors error, @Nullable String message) {
      return new Appended(error, message, -1);
    }
  }

  /// What a read found.
  sealed interface Found {

    /// Batches, which the buffer's position is behind now.
    ///
    /// @param nextOffset where the log goes on
    record Batches(long nextOffset) implements Found {}

    /// Not even the next batch fits in.
    ///
    /// @param bytes that would do
    record Larger(int bytes) implements Found {}

    /// The offset is the log end: there is nothing yet.
    record AtEnd() implements Found {}

    /// The offset lies behind the log end. The batch that says that the log goes on there is
    /// corrupt, or was cut off, in which case this node does not lead the partition any more.
    record BehindEnd() implements Found {}

    /// The offset lies before the log start, which moved: records up to there were deleted.
    record BeforeStart() implements Found {}
  }
}
