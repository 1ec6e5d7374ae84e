package io.millrace.sharing.letter;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.log.codec.HeaderReader;
import io.millrace.log.codec.OldBatch;
import io.millrace.log.codec.RecordStream;
import io.millrace.log.codec.UnreadableBatchException;
import io.millrace.log.format.BatchHeader;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.partition.ReadRequest;
import io.millrace.replication.partition.ReadResult;
import io.millrace.runtime.FileSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;

/// Reads single records at ascending offsets, within the limits on decompression. Blocks, so it
/// runs on a worker.
final class OriginalRecords implements AutoCloseable {
  private final Partition partition;
  private final int maxRecordBytes;
  private long batchLastOffset = -1;
  private @Nullable RecordStream stream;
  private List<Record> legacy = List.of();

  OriginalRecords(Partition partition, int maxRecordBytes) {
    this.partition = partition;
    this.maxRecordBytes = maxRecordBytes;
  }

  /// Returns null if the record is deleted, corrupt or too large.
  ///
  /// @throws IOException if a later attempt may succeed
  @Nullable SimpleRecord read(long offset) throws IOException {
    try {
      if (offset > batchLastOffset) {
        open(offset);
      }
      RecordStream records = stream;
      if (records == null) {
        return legacy.stream()
            .filter(it -> it.offset() == offset)
            .findFirst()
            .map(SimpleRecord::new)
            .orElse(null);
      }
      while (records.index() < 0 || records.offset() < offset) {
        if (!records.next()) {
          return null;
        }
      }
      return records.offset() == offset
              && records.recordEnd() - records.bytesRead() <= maxRecordBytes
          ? current(records)
          : null;
    } catch (UnreadableBatchException _) {
      close();
      return null;
    }
  }

  private SimpleRecord current(RecordStream records) throws UnreadableBatchException {
    byte[] key = records.key(maxRecordBytes);
    byte[] value = records.value(maxRecordBytes);
    List<Header> headers = new ArrayList<>();
    records.headers(
        new HeaderReader() {
          @Override
          public int nameBytes(int index) {
            return maxRecordBytes;
          }

          @Override
          public int valueBytes(int index) {
            return maxRecordBytes;
          }

          @Override
          public void header(int index, byte[] name, byte @Nullable [] content, int size) {
            headers.add(new RecordHeader(new String(name, UTF_8), content));
          }
        });
    return new SimpleRecord(records.timestamp(), key, value, headers.toArray(Header[]::new));
  }

  private void open(long offset) throws IOException, UnreadableBatchException {
    close();
    ByteBuffer batch = readBatch(offset);
    if (batch == null) {
      return;
    }
    batchLastOffset = BatchHeader.lastOffset(batch, 0);
    if (!BatchHeader.holds(batch, 0, batch.limit(), new java.util.zip.CRC32C())) {
      partition.suspect(offset);
    } else if (BatchHeader.magic(batch, 0) < RecordBatch.MAGIC_VALUE_V2) {
      legacy = OldBatch.records(batch);
    } else {
      stream = RecordStream.open(batch);
    }
  }

  private @Nullable ByteBuffer readBatch(long offset) throws IOException {
    ReadRequest request = new ReadRequest();
    request.fetchOffset = offset;
    request.maxBytes = 1;
    request.minOneBatch = true;
    request.countsTraffic = false;
    // A new leader's high watermark may still be below a record that was delivered.
    request.isolation = ReadRequest.Isolation.LOG_END;
    ReadResult result = new ReadResult();
    partition.read(request, result);
    Errors error = result.error();
    if (result.remoteWaitMs() > 0) {
      throw new IOException("it is being downloaded from remote storage");
    }
    if (error != Errors.NONE
        && error != Errors.OFFSET_OUT_OF_RANGE
        && error != Errors.CORRUPT_MESSAGE) {
      throw new IOException(error.message());
    }
    FileSlice slice = result.slice();
    if (slice == null) {
      return null;
    }
    try {
      ByteBuffer batch = ByteBuffer.allocate(slice.length());
      slice.file().read(batch, slice.position());
      return batch.clear();
    } finally {
      result.release();
    }
  }

  @Override
  public void close() {
    if (stream != null) {
      stream.close();
    }
    stream = null;
    legacy = List.of();
  }
}
