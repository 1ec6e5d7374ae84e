package io.millrace.management;

import io.millrace.admin.report.CaptureHeartbeat;
import io.millrace.log.codec.RecordStream;
import io.millrace.log.codec.UnreadableBatchException;
import io.millrace.replication.partition.Partition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// Reads the latest heartbeat of a change data capture. Blocks.
final class HeartbeatScan {
  private static final String PROBLEM_HEADER = "millrace.problem";
  private static final int MAX_PROBLEM_BYTES = 200;
  private static final int MAX_BATCH_BYTES = 1 << 20;

  /// Transaction markers follow the last record.
  private static final int MAX_MARKERS = 8;

  private HeartbeatScan() {}

  static CaptureHeartbeat latest(Partition partition, long nowMs) {
    long end = partition.highWatermark();
    long start = Math.max(partition.logStartOffset(), end - MAX_MARKERS);
    try {
      for (long offset = end - 1; offset >= start; offset--) {
        ByteBuffer bytes = ConnectStatusScan.read(partition, offset);
        RecordBatch batch = MemoryRecords.readableRecords(bytes.duplicate()).firstBatch();
        if (batch != null && !batch.isControlBatch()) {
          return new CaptureHeartbeat(
              partition.topicPartition(),
              Math.max(0, nowMs - batch.maxTimestamp()),
              problem(bytes.limit(batch.sizeInBytes())));
        }
      }
      return new CaptureHeartbeat(partition.topicPartition(), null, null);
    } catch (IOException | UnreadableBatchException _) {
      return new CaptureHeartbeat(
          partition.topicPartition(), null, "its last heartbeat is unreadable");
    }
  }

  private static @Nullable String problem(ByteBuffer batch)
      throws IOException, UnreadableBatchException {
    try (RecordStream records = RecordStream.open(batch, MAX_BATCH_BYTES)) {
      Record record = records.nextWhole(MAX_BATCH_BYTES);
      for (Header header : record == null ? Record.EMPTY_HEADERS : record.headers()) {
        byte[] text = header.value();
        if (header.key().equals(PROBLEM_HEADER) && text != null) {
          return Utils.utf8(Arrays.copyOf(text, Math.min(text.length, MAX_PROBLEM_BYTES)));
        }
      }
      return null;
    }
  }
}
