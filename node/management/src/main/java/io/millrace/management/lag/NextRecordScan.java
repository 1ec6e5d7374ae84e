package io.millrace.management.lag;

import io.millrace.admin.group.NextRecord;
import io.millrace.log.LogRead;
import io.millrace.log.LogView;
import io.millrace.log.codec.LargeBatches;
import io.millrace.log.codec.RecordStream;
import io.millrace.log.codec.UnreadableBatchException;
import io.millrace.log.format.BatchHeader;
import io.millrace.log.format.BatchScanner;
import io.millrace.log.producer.ActiveProducer;
import io.millrace.log.segment.AbortedTransaction;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.partition.PartitionQuery;
import io.millrace.runtime.FileSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.zip.CRC32C;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/// Finds the [NextRecord]s of one request in the logs of a leader. That reads only batch headers,
/// and usually one per partition. Blocks.
final class NextRecordScan {
  /// For the whole request. A later one continues where a result ends.
  private static final int MAX_BATCHES = 100_000;

  /// Read and decompressed for the timestamps of one request.
  private static final int MAX_OPENED_BYTES = 64 << 20;

  /// The cost of a lookup in the transaction index.
  private static final int BATCHES_PER_LOOKUP = 50;

  private final ByteBuffer buffer = ByteBuffer.allocate(16 << 10);
  private int batches;
  private long openedBytes;

  /// Null if the log cannot be read here, as in remote storage.
  @Nullable NextRecord find(Partition partition, long from) {
    try {
      for (long offset = from; batches < MAX_BATCHES; ) {
        Step step = new Step(offset);
        PartitionQuery query = partition.query(-1, step::begin);
        if (query.error() != Errors.NONE) {
          return null;
        }
        if (step.read instanceof LogRead.Empty) {
          return new NextRecord(
              partition.topicPartition(), from, Math.max(offset, step.limit), step.producer);
        }
        if (!(step.read instanceof LogRead.Data(FileSlice slice, _))) {
          return null;
        }
        try {
          if (skip(partition, slice, step)) {
            return new NextRecord(partition.topicPartition(), from, step.offset, null);
          }
        } finally {
          slice.release();
        }
        offset = step.offset;
      }
      return null;
    } catch (IOException _) {
      return null; // Fetches and the scrub report the disk's errors.
    }
  }

  /// The timestamp of the first record at or after the offset, within one batch. Null if it cannot
  /// be read here, or the request has opened too many batches.
  @Nullable Long timestamp(Partition partition, long offset) {
    Step step = new Step(offset);
    if (partition.query(-1, step::begin).error() != Errors.NONE
        || !(step.read instanceof LogRead.Data(FileSlice slice, _))) {
      return null;
    }
    try {
      var batch =
          new BatchScanner(
              slice.file(), slice.position(), slice.position() + slice.length(), buffer.clear());
      if (!batch.next() || batch.magic() < RecordBatch.MAGIC_VALUE_V2) {
        return null;
      }
      if (BatchHeader.isLogAppendTime(batch.header(), batch.at())) {
        return batch.maxTimestamp();
      }
      return batch.size() > MAX_OPENED_BYTES - openedBytes
          ? null
          : open(slice, batch.size(), offset);
    } catch (IOException | UnreadableBatchException _) {
      return null;
    } finally {
      slice.release();
    }
  }

  private @Nullable Long open(FileSlice slice, int size, long offset)
      throws IOException, UnreadableBatchException {
    openedBytes += size;
    try (LargeBatches.Turn _ = LargeBatches.await(size)) {
      ByteBuffer bytes = ByteBuffer.allocate(size);
      while (bytes.hasRemaining()
          && slice.file().read(bytes, slice.position() + bytes.position()) > 0) {}
      if (bytes.hasRemaining() || !BatchHeader.holds(bytes, 0, size, new CRC32C())) {
        return null;
      }
      try (RecordStream records = RecordStream.openStored(bytes.clear())) {
        boolean found = false;
        while (!found && records.next()) {
          found = records.offset() >= offset;
        }
        openedBytes += records.bytesRead();
        return found && records.timestamp() >= 0 ? records.timestamp() : null;
      }
    }
  }

  /// Advances the step past the batches that consumers are not given.
  ///
  /// @return false if the slice has no other batch
  private boolean skip(Partition partition, FileSlice slice, Step step) throws IOException {
    long start = step.offset;
    var scanner =
        new BatchScanner(
            slice.file(), slice.position(), slice.position() + slice.length(), buffer.clear());
    List<AbortedTransaction> aborted = new ArrayList<>();
    while (scanner.next()) {
      if (++batches >= MAX_BATCHES || isDelivered(partition, scanner, aborted)) {
        return true;
      }
      step.offset = scanner.lastOffset() + 1;
    }
    if (step.offset <= start) {
      throw new IOException("no valid batch at offset " + start);
    }
    return false;
  }

  /// @param aborted the result of the last lookup in the transaction index
  private boolean isDelivered(
      Partition partition, BatchScanner batch, List<AbortedTransaction> aborted)
      throws IOException {
    ByteBuffer header = batch.header();
    int at = batch.at();
    if (batch.magic() < RecordBatch.MAGIC_VALUE_V2) {
      return true;
    }
    if (BatchHeader.isControl(header, at) || BatchHeader.recordCount(header, at) == 0) {
      return false;
    }
    if (!BatchHeader.isTransactional(header, at)) {
      return true;
    }
    long offset = batch.baseOffset();
    long producerId = BatchHeader.producerId(header, at);
    Predicate<AbortedTransaction> contains =
        it -> it.producerId() == producerId && it.touches(offset, offset + 1);
    if (aborted.stream().noneMatch(contains)) {
      aborted.clear();
      batches += BATCHES_PER_LOOKUP;
      PartitionQuery query =
          partition.query(
              -1, (log, _) -> aborted.addAll(log.abortedTransactions(offset, offset + 1)));
      if (query.error() != Errors.NONE) {
        throw new IOException(query.error().message());
      }
    }
    return aborted.stream().noneMatch(contains);
  }

  /// One read of the log.
  private static final class Step {
    long offset;
    long limit;
    @Nullable LogRead read;
    @Nullable Long producer;

    Step(long offset) {
      this.offset = offset;
    }

    /// Under the guard. Only a `read_uncommitted` consumer gets beyond the last stable offset.
    void begin(LogView log, PartitionQuery query) {
      limit = offset > query.lastStableOffset() ? query.highWatermark() : query.lastStableOffset();
      read = log.read(offset, Integer.MAX_VALUE, limit, true);
      if (read instanceof LogRead.Empty && limit < query.highWatermark()) {
        for (ActiveProducer active : log.producers().activeProducers()) {
          if (active.currentTxnStartOffset() >= 0 && active.currentTxnStartOffset() <= limit) {
            producer = active.producerId();
          }
        }
      }
    }
  }
}
