package io.millrace.simulation.cluster;

import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.virtual.VirtualDisk;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogKey;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogValue;
import org.jspecify.annotations.Nullable;

/// The times that coordinators go by, as their logs tell them at rest:
///
/// - A group coordinator's clock does not go back while it leads, whatever the wall clock does:
///   timers and assignments wait for times that it has computed.
/// - A transaction has begun when its first partition was added, however many follow: its timeout
///   counts from there. Judged where no records are missing: compaction may have removed the end of
///   one transaction and the beginning of the next, which has the same epoch with older clients.
public final class CoordinatorTimes {

  private static final Path ROOT = Path.of("/");
  private static final Pattern LOG =
      Pattern.compile(".*/(__consumer_offsets|__transaction_state)-\\d+/\\d+\\.log");
  private static final byte ONGOING = 1;

  /// An open transaction.
  private record Open(long producerId, short epoch, long startMs) {}

  private CoordinatorTimes() {}

  public static void check(List<SimulatedNode> nodes) {
    for (SimulatedNode node : nodes) {
      check(node.machine().disk());
    }
  }

  /// Folders that were set aside are no logs any more: a power failure may have taken of them what
  /// nobody has synced, and no start has looked at them since.
  static void check(VirtualDisk disk) {
    for (Path file : disk.filesBelow(ROOT)) {
      Matcher log = LOG.matcher(file.toString());
      if (log.matches()) {
        if (log.group(1).equals(Topic.GROUP_METADATA_TOPIC_NAME)) {
          checkClock(file, batches(disk, file));
        } else {
          checkStarts(file, batches(disk, file));
        }
      }
    }
  }

  private static Iterable<? extends RecordBatch> batches(VirtualDisk disk, Path file) {
    return MemoryRecords.readableRecords(ByteBuffer.wrap(disk.peek(file))).batches();
  }

  private static void checkClock(Path file, Iterable<? extends RecordBatch> batches) {
    int epoch = -1;
    long latestMs = 0;
    for (RecordBatch batch : batches) {
      // Markers bear the time of the transaction's coordinator.
      if (!batch.isControlBatch()) {
        if (batch.partitionLeaderEpoch() == epoch && batch.maxTimestamp() < latestMs) {
          throw new InvariantBroken(
              CoordinatorTimes.class,
              String.format(
                  "the clock of %s goes back by %d ms at offset %d",
                  file, latestMs - batch.maxTimestamp(), batch.baseOffset()));
        }
        epoch = batch.partitionLeaderEpoch();
        latestMs = batch.maxTimestamp();
      }
    }
  }

  /// @param batches of a transaction coordinator's log
  static void checkStarts(Path file, Iterable<? extends RecordBatch> batches) {
    Map<String, Open> open = new HashMap<>();
    long next = 0;
    for (RecordBatch batch : batches) {
      for (Record record : batch) {
        if (record.offset() != next) {
          open.clear();
        }
        next = record.offset() + 1;
        String id = batch.isControlBatch() ? null : transactionalId(record.key());
        if (id != null) {
          Open now = open(record.value());
          Open before = now == null ? open.remove(id) : open.put(id, now);
          if (now != null
              && before != null
              && before.producerId() == now.producerId()
              && before.epoch() == now.epoch()
              && before.startMs() != now.startMs()) {
            throw new InvariantBroken(
                CoordinatorTimes.class,
                String.format(
                    "the open transaction of %s in %s has begun at %d, and then at %d",
                    id, file, before.startMs(), now.startMs()));
          }
        }
      }
    }
  }

  private static @Nullable String transactionalId(ByteBuffer key) {
    return key.getShort() == 0
        ? new TransactionLogKey(new ByteBufferAccessor(key), (short) 0).transactionalId()
        : null;
  }

  private static @Nullable Open open(@Nullable ByteBuffer value) {
    if (value == null) {
      return null;
    }
    short version = value.getShort();
    TransactionLogValue state = new TransactionLogValue(new ByteBufferAccessor(value), version);
    return state.transactionStatus() == ONGOING
        ? new Open(state.producerId(), state.producerEpoch(), state.transactionStartTimestampMs())
        : null;
  }
}
