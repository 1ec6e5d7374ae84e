package io.millrace.replication.follower;

import io.millrace.log.append.BatchFraming;
import io.millrace.log.format.BatchHeader;
import java.nio.ByteBuffer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// One partition of a fetch response: the fields, and where the records lie in the response's
/// bytes. Filled by [io.millrace.replication.fetcher.FetchResponseReader] for one partition after
/// the other.
public final class FetchedPartition {

  public Uuid topicId = Uuid.ZERO_UUID;
  public int index;
  public Errors error = Errors.NONE;
  public long highWatermark = -1;
  public long logStartOffset = -1;

  /// Where the follower's log leaves the leader's, -1 when it does not (KIP-595).
  public int divergingEpoch = -1;

  public long divergingEndOffset = -1;

  /// Where the leader read from, and where it will continue; -1 without [Pipelining].
  public long readOffset = -1;

  public long nextOffset = -1;

  /// Place of the records in the response's bytes.
  public int recordsAt;

  public int recordsLength;

  // Set by the partition when it has taken the response.
  public long logEndOffset;

  /// The offset that the replica may acknowledge.
  public long acknowledgedOffset;

  /// How long the partition's next fetch should wait, because the disk is behind.
  public long appendWaitNanos;

  /// The thread that appends the records, if the disk is too slow for a loop.
  public @Nullable Thread worker;

  /// A copy of a successful response, for records that were copied to the start of another buffer.
  public FetchedPartition detached() {
    var copy = new FetchedPartition();
    copy.topicId = topicId;
    copy.index = index;
    copy.highWatermark = highWatermark;
    copy.logStartOffset = logStartOffset;
    copy.readOffset = readOffset;
    copy.nextOffset = nextOffset;
    copy.recordsLength = recordsLength;
    return copy;
  }

  /// Whether compaction has removed any record between this offset and the last one fetched.
  public boolean hasGapFrom(long offset, ByteBuffer response) {
    ByteBuffer bytes = response.duplicate().clear();
    long expected = offset;
    for (int at = recordsAt;
        BatchFraming.sizeAt(bytes, at, recordsAt + recordsLength) >= BatchHeader.SIZE;
        at += BatchHeader.sizeInBytes(bytes, at)) {
      expected += BatchHeader.recordCount(bytes, at);
      if (BatchHeader.lastOffset(bytes, at) >= expected) {
        return true;
      }
    }
    return false;
  }
}
