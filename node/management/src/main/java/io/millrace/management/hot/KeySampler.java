package io.millrace.management.hot;

import io.millrace.log.LogRead;
import io.millrace.log.codec.RecordStream;
import io.millrace.log.codec.UnreadableBatchException;
import io.millrace.log.format.BatchHeader;
import io.millrace.replication.partition.Partition;
import io.millrace.runtime.FileSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Reads batches of a log here and there, and counts the keys of their first records. Blocks on the
/// disk: for workers.
///
/// Each batch stands for all records up to the next mark. So a key's bytes are right on average,
/// whatever the sizes of records and batches are.
final class KeySampler {

  /// A large batch counts as one more read for each multiple of this size.
  private static final int BYTES_PER_READ = 128 << 10;

  /// What comes out of a batch before the rest of it is left alone.
  static final long MOST_UNPACKED = 64 << 10;

  /// Of a larger batch only the beginning is read, which is enough for most codecs.
  private static final int MOST_READ = 1 << 20;

  private record Sampled(@Nullable RecordKey key, long bytes) {}

  private final Executor readers;

  /// @param readers read the batches, so that a hanging disk does not stop the caller
  KeySampler(Executor readers) {
    this.readers = readers;
  }

  /// Samples the records from `from` to `end` into `count`.
  ///
  /// @param marks how many batches to read at most
  /// @return how many were read
  int sample(Partition partition, long from, long end, int marks, KeyCount count) {

    long at = from;
    int read = 0;
    while (at < end && read < marks) {
      ByteBuffer batch = loadUnlessHanging(partition, at, end);
      int cost = 1 + (batch == null ? 0 : batch.limit() / BYTES_PER_READ);
      long step = Math.ceilDiv((end - at) * cost, marks - read);
      read += cost;
      if (batch == null) {
        at += step;
        continue;
      }
      long next = Math.min(end, Math.max(at + step, BatchHeader.lastOffset(batch, 0) + 1));
      count(batch, next - at, count);
      at = next;
    }
    return read;
  }

  private @Nullable ByteBuffer loadUnlessHanging(Partition partition, long offset, long end) {
    var batch = new AtomicReference<@Nullable ByteBuffer>();
    partition
        .hosted()
        .directory()
        .runUnlessHanging(readers, () -> batch.set(load(partition, offset, end)));
    return batch.get();
  }

  /// The batch that holds `offset`, as far as it is read; null where there is none to be read.
  private static @Nullable ByteBuffer load(Partition partition, long offset, long end) {
    FileSlice[] found = new FileSlice[1];
    Errors error =
        partition
            .query(
                -1,
                (log, _) -> {
                  if (log.read(offset, MOST_READ, end, true) instanceof LogRead.Data data) {
                    found[0] = data.slice();
                  }
                })
            .error();
    FileSlice slice = found[0];
    if (slice == null) {
      return null;
    }
    try {
      return error == Errors.NONE ? load(slice) : null;
    } catch (IOException _) {
      // Whoever needs these records finds out, and takes the disk offline.
      return null;
    } finally {
      slice.release();
    }
  }

  private static @Nullable ByteBuffer load(FileSlice slice) throws IOException {
    ByteBuffer header = read(slice, BatchHeader.SIZE);
    if (header.limit() < BatchHeader.SIZE
        || BatchHeader.magic(header, 0) != 2
        || !BatchHeader.hasSaneLength(header, 0)) {
      return null;
    }
    ByteBuffer batch = read(slice, Math.min(BatchHeader.sizeInBytes(header, 0), MOST_READ));
    return batch.limit() < BatchHeader.SIZE ? null : batch;
  }

  private static ByteBuffer read(FileSlice slice, int most) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(Math.min(slice.length(), most));
    while (bytes.hasRemaining()
        && slice.file().read(bytes, slice.position() + bytes.position()) > 0) {}
    return bytes.flip();
  }

  /// @param records how many the batch stands for
  static void count(ByteBuffer batch, long records, KeyCount count) {
    if (BatchHeader.isControl(batch, 0)) {
      return;
    }
    List<Sampled> sampled = new ArrayList<>();
    try (RecordStream stream = RecordStream.open(batch)) {
      long end = 0;
      while (end < MOST_UNPACKED && stream.next()) {
        long bytes = stream.recordEnd() - end;
        end = stream.recordEnd();
        sampled.add(new Sampled(key(stream), bytes));
      }
    } catch (UnreadableBatchException _) {
      // What came out until then counts. A batch that was cut short ends so.
    }
    if (sampled.isEmpty()) {
      return;
    }
    long readBytes = sampled.stream().mapToLong(Sampled::bytes).sum();
    Map<Integer, Double> shares = new HashMap<>();
    for (Sampled record : sampled) {
      long bytes = Math.max(1, record.bytes() * records / sampled.size());
      if (record.key() == null) {
        count.addOther(bytes);
      } else {
        count.add(record.key(), bytes);
        shares.merge(record.key().hashCode(), (double) record.bytes() / readBytes, Double::sum);
      }
    }
    count
        .samplingError()
        .addBatch(shares, sampled.size(), records, readBytes * records / sampled.size());
  }

  private static @Nullable RecordKey key(RecordStream stream) throws UnreadableBatchException {
    if (stream.keySize() > KeyCount.LONGEST_KEY) {
      return null;
    }
    ByteBuffer key = stream.key();
    if (key == null) {
      return null;
    }
    byte[] own = new byte[key.remaining()];
    key.get(own);
    return RecordKey.of(own);
  }
}
