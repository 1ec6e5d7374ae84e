package io.millrace.admin.records.read;

import io.millrace.admin.client.CallFailure;
import io.millrace.log.codec.OldBatch;
import io.millrace.log.codec.RecordStream;
import io.millrace.log.codec.UnreadableBatchException;
import io.millrace.log.format.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.Record;
import org.jspecify.annotations.Nullable;

/// Batches of one partition, as a broker answered a fetch.
///
/// @param batches whole ones, and perhaps the beginning of another
/// @param logStartOffset what lies below is gone
/// @param stableOffset from here on, transactions are still open
public record Chunk(
    int partition,
    ByteBuffer batches,
    @Nullable List<AbortedTransaction> aborted,
    long logStartOffset,
    long stableOffset) {

  /// What [#read] came to.
  ///
  /// @param nextOffset behind the last batch that was read
  public record Result(long nextOffset, List<UnreadableBatch> unreadable) {}

  /// Gives each record from one offset to before another, in order. Marks of transactions are none.
  public Result read(long from, long until, Reach reach, RecordSink to)
      throws CallFailure, IOException {
    var transactions = new AbortedTransactions(aborted);
    var crc = new CRC32C();
    long next = from;
    List<UnreadableBatch> unreadable = new ArrayList<>();
    ByteBuffer rest = batches.duplicate();
    while (next < until && rest.remaining() > BatchHeader.MAGIC_END) {
      int size = BatchHeader.sizeInBytes(rest, rest.position());
      if (size > rest.remaining() || !BatchHeader.hasSaneLength(rest, rest.position())) {
        break;
      }
      ByteBuffer batch = rest.slice(rest.position(), size);
      rest.position(rest.position() + size);
      long first = next;
      next = Math.max(next, BatchHeader.lastOffset(batch, 0) + 1);
      try {
        if (!BatchHeader.holds(batch, 0, size, crc)) {
          unreadable.add(new UnreadableBatch(partition, first, next - 1));
        } else if (BatchHeader.magic(batch, 0) < 2) {
          readOld(batch, from, until, to);
        } else if (BatchHeader.isControl(batch, 0)) {
          onMarker(batch, transactions);
        } else {
          boolean isAborted =
              BatchHeader.isTransactional(batch, 0)
                  && transactions.contain(
                      BatchHeader.producerId(batch, 0), BatchHeader.lastOffset(batch, 0));
          read(batch, isAborted, from, until, reach, to);
        }
      } catch (UnreadableBatchException _) {
        unreadable.add(new UnreadableBatch(partition, first, next - 1));
      }
    }
    return new Result(next, unreadable);
  }

  private void read(
      ByteBuffer batch, boolean isAborted, long from, long until, Reach reach, RecordSink to)
      throws CallFailure, IOException, UnreadableBatchException {
    boolean brokerTime = BatchHeader.isLogAppendTime(batch, 0);
    try (RecordStream records = RecordStream.open(batch)) {
      while (records.next() && records.offset() < until) {
        if (records.offset() < from) {
          continue;
        }
        var key = new StoredBytes(records.key(reach.valueBytes()), records.keySize());
        int valueSize = records.valueSize();
        var value = new StoredBytes(records.value(reach.valueBytes()), valueSize);
        var headers = new HeaderList(reach);
        long offset = records.offset();
        long timestamp = records.timestamp();
        records.headers(headers);
        to.accept(
            new StoredRecord(
                partition,
                offset,
                timestamp,
                brokerTime,
                isAborted,
                key,
                value,
                headers.headers(),
                headers.isWhole() && !key.isCut() && !value.isCut()));
      }
    }
  }

  private static void onMarker(ByteBuffer batch, AbortedTransactions transactions)
      throws UnreadableBatchException {
    if (!BatchHeader.hasProducerId(batch, 0)) {
      return;
    }
    try (RecordStream records = RecordStream.open(batch)) {
      ByteBuffer key = records.next() ? records.key() : null;
      if (key != null && ControlRecordType.parse(key) == ControlRecordType.ABORT) {
        transactions.onAbortMarker(BatchHeader.producerId(batch, 0), records.offset());
      }
    }
  }

  /// Of clients before Kafka 0.11: no headers, no transactions.
  private void readOld(ByteBuffer batch, long from, long until, RecordSink to)
      throws CallFailure, IOException, UnreadableBatchException {
    for (Record record : OldBatch.records(batch)) {
      if (record.offset() >= from && record.offset() < until) {
        to.accept(
            new StoredRecord(
                partition,
                record.offset(),
                record.timestamp(),
                record.hasTimestampType(TimestampType.LOG_APPEND_TIME),
                false,
                StoredBytes.of(bytes(record.key())),
                StoredBytes.of(bytes(record.value())),
                new ArrayList<>(),
                true));
      }
    }
  }

  private static byte @Nullable [] bytes(@Nullable ByteBuffer buffer) {
    if (buffer == null) {
      return null;
    }
    byte[] bytes = new byte[buffer.remaining()];
    buffer.get(bytes);
    return bytes;
  }
}
