package io.millrace.linking.partition;

import io.millrace.admin.link.LinkStatus;
import io.millrace.linking.remote.Requests;
import io.millrace.log.LogRead;
import io.millrace.log.LogView;
import io.millrace.log.format.BatchHeader;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.partition.ReadRequest;
import io.millrace.replication.partition.ReadResult;
import io.millrace.runtime.FileSlice;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.function.Function;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/// Reads a leader's log up to its end, on disk or in remote storage. Each read fails in another
/// leader epoch.
public record LocalLog(Partition partition, PartitionLink.Position position) {

  /// The caller must take the slice.
  public ReadResult read(long offset, int maxBytes) {
    var request = new ReadRequest();
    request.currentLeaderEpoch = position.leaderEpoch();
    request.fetchOffset = offset;
    request.maxBytes = maxBytes;
    request.minOneBatch = true;
    request.countsTraffic = false;
    request.isolation = ReadRequest.Isolation.LOG_END;
    var result = new ReadResult();
    partition.read(request, result);
    return result;
  }

  /// Blocks for the disk. Null while a remote segment is being downloaded.
  public @Nullable MemoryRecords records(long offset, int maxBytes) {
    ReadResult result = read(offset, maxBytes);
    Requests.check(result.error().code(), "read " + partition.topicPartition());
    if (!(result.takeSlice() instanceof FileSlice slice)) {
      return result.remoteWaitMs() == 0 ? MemoryRecords.EMPTY : null;
    }
    try {
      return new LogRead.Data(slice, false).loadRecords();
    } catch (IOException e) {
      partition.suspect(offset);
      throw new UncheckedIOException(e);
    }
  }

  /// The header of the first batch that ends at or above the offset. Null if the log has none.
  ///
  /// @throws KafkaStorageException if the batch is unreadable, or is still being downloaded
  public @Nullable ByteBuffer header(long offset) {
    ReadResult result = read(offset, BatchHeader.SIZE);
    String failure = LinkStatus.UNREADABLE_OFFSET + offset + " of the mirror.";
    if (result.takeSlice() instanceof FileSlice batch) {
      var header = new FileSlice(batch.file(), batch.position(), BatchHeader.SIZE);
      try {
        ByteBuffer bytes = new LogRead.Data(header, false).load();
        if (bytes.limit() == BatchHeader.SIZE) {
          return bytes;
        }
      } catch (IOException e) {
        partition.suspect(offset);
        throw new KafkaStorageException(failure, e);
      }
    } else if (result.error() == Errors.OFFSET_OUT_OF_RANGE
        || (result.error() == Errors.NONE && result.remoteWaitMs() == 0)) {
      return null;
    }
    throw new KafkaStorageException(failure);
  }

  /// Runs under the partition's guard.
  public <T> T inspect(Function<LogView, T> query) {
    return partition.inspect(replica -> {
      if (!replica.isUsable() || replica.leaderEpoch() != position.leaderEpoch()) {
        throw Errors.NOT_LEADER_OR_FOLLOWER.exception(
            "The leader of " + partition.topicPartition() + " has changed.");
      }
      return query.apply(replica.log());
    });
  }

  public int epochAt(long offset) {
    return inspect(log -> log.epochs().epochForOffset(offset));
  }

  /// Whether compaction may have removed records, possibly under an earlier `cleanup.policy`.
  public boolean mayBeCompacted() {
    return new PartitionLink(partition).mayBeCompacted();
  }

  /// Whether a truncation to this offset may leave only remote segments. That cannot be predicted
  /// exactly, because segments may leave the disk in the meantime.
  public boolean mayLeaveOnlyRemote(long offset) {
    return offset > position.startOffset()
        && (position.config().tier().copies() || offset <= inspect(LogView::localStartOffset));
  }
}
