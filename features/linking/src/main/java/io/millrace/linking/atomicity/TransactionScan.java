package io.millrace.linking.atomicity;

import io.millrace.linking.cut.LogEvent;
import io.millrace.linking.cut.ProducerEpoch;
import io.millrace.linking.partition.LocalLog;
import io.millrace.linking.partition.PartitionLink;
import io.millrace.log.format.BatchHeader;
import io.millrace.log.format.BatchScanner;
import io.millrace.replication.partition.Partition;
import io.millrace.runtime.FileSlice;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;

/// The transactional batches in a range of a mirror's log. Only headers and markers are read, and
/// nothing at all beyond the last transactional batch.
///
/// @param nextOffset where the next scan begins
public record TransactionScan(
    TopicPartition partition, List<ScannedBatch> batches, long nextOffset) {
  private static final int MAX_BYTES = 64 << 20;
  private static final int MAX_BATCHES = 2_000;
  private static final int BUFFER_BYTES = 16 << 10;

  public enum BatchKind {
    DATA,
    COMMIT,
    ABORT,
    GAP
  }

  public record ScannedBatch(long offset, BatchKind kind, long producerId, short epoch) {
    static ScannedBatch gapBelow(long offset) {
      return new ScannedBatch(offset - 1, BatchKind.GAP, -1, (short) -1);
    }

    LogEvent toEvent() {
      return switch (kind) {
        case DATA -> new LogEvent.Data(offset, producerId);
        case COMMIT, ABORT ->
            new LogEvent.Marker(
                offset, new ProducerEpoch(producerId, epoch), kind == BatchKind.COMMIT);
        case GAP -> new LogEvent.Gap(offset);
      };
    }
  }

  /// Scans from an offset towards `end`. Blocks for the disk. Makes no progress if the log is
  /// unavailable.
  static TransactionScan read(
      Partition partition, PartitionLink.Position log, long from, long end) {
    TopicPartition id = partition.topicPartition();
    if (from >= Math.min(end, new PartitionLink(partition).transactionalEnd())) {
      return new TransactionScan(id, List.of(), Math.max(from, end));
    }
    if (from < log.startOffset()) {
      return new TransactionScan(
          id, List.of(ScannedBatch.gapBelow(log.startOffset())), log.startOffset());
    }
    if (!(new LocalLog(partition, log).read(from, MAX_BYTES).takeSlice()
        instanceof FileSlice slice)) {
      return new TransactionScan(id, List.of(), from);
    }
    try {
      return read(
          id,
          new BatchScanner(
              slice.file(),
              slice.position(),
              slice.position() + slice.length(),
              BUFFER_BYTES,
              false),
          from,
          end);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      slice.release();
    }
  }

  private static TransactionScan read(TopicPartition id, BatchScanner scanner, long from, long end)
      throws IOException {
    List<ScannedBatch> batches = new ArrayList<>();
    long next = from;
    while (batches.size() < MAX_BATCHES && scanner.next() && scanner.lastOffset() < end) {
      long offset = Math.max(next, scanner.baseOffset());
      if (offset > next) {
        batches.add(ScannedBatch.gapBelow(offset));
      }
      next = scanner.lastOffset() + 1;
      ByteBuffer header = scanner.header();
      if (scanner.magic() >= 2 && BatchHeader.isTransactional(header, scanner.at())) {
        long producerId = BatchHeader.producerId(header, scanner.at());
        short epoch = BatchHeader.producerEpoch(header, scanner.at());
        batches.add(new ScannedBatch(offset, kind(scanner), producerId, epoch));
      }
    }
    return new TransactionScan(id, batches, next);
  }

  private static BatchKind kind(BatchScanner scanner) throws IOException {
    if (BatchHeader.recordCount(scanner.header(), scanner.at()) == 0) {
      return BatchKind.GAP;
    }
    if (!BatchHeader.isControl(scanner.header(), scanner.at())) {
      return BatchKind.DATA;
    }
    ByteBuffer batch = scanner.whole().duplicate().clear().slice(scanner.at(), scanner.size());
    Record marker = MemoryRecords.readableRecords(batch).records().iterator().next();
    return ControlRecordType.parse(marker.key()) == ControlRecordType.COMMIT
        ? BatchKind.COMMIT
        : BatchKind.ABORT;
  }
}
