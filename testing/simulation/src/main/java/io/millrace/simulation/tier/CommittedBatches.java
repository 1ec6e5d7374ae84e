package io.millrace.simulation.tier;

import io.millrace.log.format.LogFiles;
import io.millrace.replication.partition.Partition;
import io.millrace.simulation.cluster.SimulatedNode;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;

/// Reads a replica's latest batches from its disk, without the product's code.
final class CommittedBatches {
  private CommittedBatches() {}

  /// Those between the offset and the high watermark.
  static List<RecordBatch> from(long offset, SimulatedNode node, Partition replica) {
    NavigableMap<Long, Path> files = new TreeMap<>();
    for (Path file : node.machine().disk().filesBelow(replica.hosted().log().dir())) {
      String name = file.getFileName().toString();
      if (name.endsWith(LogFiles.LOG)) {
        files.put(LogFiles.offsetOf(name), file);
      }
    }
    return files.tailMap(Objects.requireNonNullElse(files.floorKey(offset), 0L)).values().stream()
        .flatMap(file -> from(offset, node.machine().disk().peek(file)).stream())
        .filter(batch -> batch.nextOffset() <= replica.highWatermark())
        .toList();
  }

  /// Searches from the file's end, since the lengths of older batches may be corrupt.
  private static List<RecordBatch> from(long offset, byte[] file) {
    List<RecordBatch> batches = new ArrayList<>();
    ByteBuffer content = ByteBuffer.wrap(file);
    for (int at = file.length - DefaultRecordBatch.RECORD_BATCH_OVERHEAD; at >= 0; at--) {
      int length = content.getInt(at + Records.SIZE_OFFSET);
      if (file[at + Records.MAGIC_OFFSET] == RecordBatch.MAGIC_VALUE_V2
          && length >= DefaultRecordBatch.RECORD_BATCH_OVERHEAD - Records.LOG_OVERHEAD
          && length <= file.length - at - Records.LOG_OVERHEAD) {
        byte[] bytes = Arrays.copyOfRange(file, at, at + Records.LOG_OVERHEAD + length);
        RecordBatch batch = MemoryRecords.readableRecords(ByteBuffer.wrap(bytes)).firstBatch();
        if (batch.isValid() && batch.lastOffset() >= offset) {
          batches.add(batch);
        }
        if (batch.isValid() && batch.baseOffset() <= offset) {
          break;
        }
      }
    }
    return batches.reversed();
  }
}
