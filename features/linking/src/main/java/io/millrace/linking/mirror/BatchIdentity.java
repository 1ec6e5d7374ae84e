package io.millrace.linking.mirror;

import io.millrace.admin.link.LinkStatus;
import io.millrace.linking.remote.Requests;
import io.millrace.log.LogRead;
import io.millrace.log.format.BatchHeader;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.partition.ReadRequest;
import io.millrace.replication.partition.ReadResult;
import io.millrace.runtime.FileSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/// Compares a batch of the mirror with one of the source. A source that was restored from a backup
/// reuses leader epochs, so those do not show that its log has diverged.
///
/// @param original whether compaction has left the batch unchanged
record BatchIdentity(
    long baseOffset,
    long lastOffset,
    int leaderEpoch,
    int size,
    int checksum,
    long producerId,
    boolean control,
    boolean original) {

  static BatchIdentity of(ByteBuffer bytes, int at) {
    return new BatchIdentity(
        BatchHeader.baseOffset(bytes, at),
        BatchHeader.lastOffset(bytes, at),
        BatchHeader.leaderEpoch(bytes, at),
        BatchHeader.sizeInBytes(bytes, at),
        BatchHeader.checksum(bytes, at),
        BatchHeader.producerId(bytes, at),
        BatchHeader.isControl(bytes, at),
        BatchHeader.recordCount(bytes, at) == BatchHeader.lastOffsetDelta(bytes, at) + 1
            && !BatchHeader.hasDeleteHorizon(bytes, at));
  }

  /// The result of [Requests#oneBatch]. Throws if it has no batch.
  static BatchIdentity firstOf(ApiMessage response) {
    if (Requests.fetched(response, "read a batch").records() instanceof MemoryRecords records
        && records.sizeInBytes() >= BatchHeader.SIZE) {
      return of(records.buffer().slice(), 0);
    }
    throw new KafkaStorageException("The source has sent no batch.");
  }

  /// The first batch that ends at or above the offset, local or remote. Null if the log has none.
  ///
  /// @throws KafkaStorageException if the batch is unreadable, or is still being downloaded
  static @Nullable BatchIdentity read(Partition partition, long offset) {
    ReadResult answer = readLog(partition, offset, BatchHeader.SIZE);
    String failure = LinkStatus.UNREADABLE_OFFSET + offset + " of the mirror.";
    if (answer.takeSlice() instanceof FileSlice batch) {
      var header = new FileSlice(batch.file(), batch.position(), BatchHeader.SIZE);
      try {
        ByteBuffer bytes = new LogRead.Data(header, false).load();
        if (bytes.limit() == BatchHeader.SIZE) {
          return of(bytes, 0);
        }
      } catch (IOException e) {
        partition.suspect(offset);
        throw new KafkaStorageException(failure, e);
      }
    } else if (answer.error() == Errors.OFFSET_OUT_OF_RANGE
        || (answer.error() == Errors.NONE && answer.remoteWaitMs() == 0)) {
      return null;
    }
    throw new KafkaStorageException(failure);
  }

  static ReadResult readLog(Partition partition, long offset, int maxBytes) {
    var request = new ReadRequest();
    request.fetchOffset = offset;
    request.maxBytes = maxBytes;
    request.minOneBatch = true;
    request.countsTraffic = false;
    request.isolation = ReadRequest.Isolation.LOG_END;
    var answer = new ReadResult();
    partition.read(request, answer);
    return answer;
  }

  /// Whether the source's batch at or after this one shows a divergence that the end of this leader
  /// epoch does not: the epoch has other records there, or begins later.
  boolean conflictsWith(BatchIdentity other) {
    if (other.leaderEpoch >= 0 && other.leaderEpoch < leaderEpoch) {
      return true;
    }
    return original
        && other.original
        && leaderEpoch == other.leaderEpoch
        && baseOffset <= other.lastOffset
        && other.baseOffset <= lastOffset
        && !equals(other);
  }
}
