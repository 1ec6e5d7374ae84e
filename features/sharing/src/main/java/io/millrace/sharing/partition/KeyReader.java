package io.millrace.sharing.partition;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.millrace.log.codec.OldBatch;
import io.millrace.log.codec.RecordStream;
import io.millrace.log.codec.UnreadableBatchException;
import io.millrace.log.format.BatchHeader;
import io.millrace.replication.partition.Partition;
import io.millrace.runtime.FileSlice;
import io.millrace.runtime.budget.Charge;
import io.millrace.sharing.ShareLimits;
import io.millrace.sharing.window.KeyOrder;
import io.millrace.sharing.window.LogEntry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.zip.CRC32C;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;

/// Reads keys for a [KeyOrder] on a worker, in offset order and many batches at a time.
final class KeyReader {
  private static final int RECORDS_PER_READ = 4_096;

  /// What one read may add to the heap.
  private static final int READ_HEAP_BYTES = 2 << 20;

  /// The pause between attempts at an unreadable batch, which a replica may repair.
  private static final long RETRY_MS = 500;

  /// A batch, as its header describes it.
  record Batch(long position, int size, long first, long last, boolean undeliverable) {}

  private final ShareLoop loop;
  private final Partition partition;
  private final Charge charge;
  private final LongConsumer retryAfterMs;
  private boolean reading;
  private long retryNanos;

  KeyReader(ShareLoop loop, Partition partition, Charge charge, LongConsumer retryAfterMs) {
    this.loop = loop;
    this.partition = partition;
    this.charge = charge;
    this.retryAfterMs = retryAfterMs;
    this.retryNanos = loop.nanos();
  }

  /// If the result is false, a later change of the share-partition makes it true.
  boolean isWanted(KeyOrder order) {
    if (reading || !order.wantsKeys()) {
      return false;
    }
    long pauseNanos = retryNanos - loop.nanos();
    if (pauseNanos > 0) {
      retryAfterMs.accept(NANOSECONDS.toMillis(pauseNanos) + 1);
    }
    return pauseNanos <= 0;
  }

  /// How many records the limits admit in the next read.
  int room(KeyOrder order) {
    if (order.records() > KeyOrder.MAX_RECORDS - RECORDS_PER_READ) {
      return 0;
    }
    return charge.admitsNew(READ_HEAP_BYTES)
        ? RECORDS_PER_READ
        : Math.max(0, ShareLimits.GUARANTEED_RANGES - order.records());
  }

  /// @param batches adjacent in the slice, from the one at [KeyOrder#nextUnread] on
  /// @param isCurrent whether the window still has this order
  void start(KeyOrder order, FileSlice slice, List<Batch> batches, Predicate<KeyOrder> isCurrent) {
    reading = true;
    long from = order.nextUnread();
    Decoder decoder = new Decoder(from, room(order));
    slice.file().retain();
    loop.context()
        .workers()
        .execute(() -> {
          boolean readable = decoder.read(slice, batches);
          loop.mailbox()
              .post(() -> {
                reading = false;
                if (isCurrent.test(order)) {
                  order.add(decoder.entries, decoder.end);
                  if (!readable && decoder.end == from && order.nextUnread() == from) {
                    onUnreadable(order);
                  }
                }
                retryAfterMs.accept(0);
              });
        });
  }

  private void onUnreadable(KeyOrder order) {
    partition.suspect(order.nextUnread());
    if (!order.addUnreadable()) {
      retryNanos = loop.nanos() + MILLISECONDS.toNanos(RETRY_MS);
    }
  }

  /// Belongs to the worker until it has posted the result.
  private static final class Decoder {
    final List<LogEntry> entries = new ArrayList<>();
    private final int maxEntries;

    /// The offset after those that have been read.
    long end;

    Decoder(long from, int maxEntries) {
      this.end = from;
      this.maxEntries = maxEntries;
    }

    /// Returns false if it has stopped at an unreadable batch. Releases the slice.
    boolean read(FileSlice slice, List<Batch> batches) {
      try {
        long start = batches.getFirst().position;
        Batch last = batches.getLast();
        ByteBuffer bytes = ByteBuffer.allocate((int) (last.position + last.size - start));
        slice.file().read(bytes, start);
        CRC32C checksum = new CRC32C();
        for (Batch batch : batches) {
          ByteBuffer one = bytes.clear().slice((int) (batch.position - start), batch.size);
          if (!BatchHeader.holds(one, 0, batch.size, checksum) || !add(batch, one.clear())) {
            return false;
          }
          if (isFull()) {
            break;
          }
          end = batch.last + 1;
        }
        return true;
      } catch (IOException | UnreadableBatchException _) {
        return false;
      } finally {
        slice.release();
      }
    }

    private boolean add(Batch batch, ByteBuffer bytes) throws UnreadableBatchException {
      if (batch.undeliverable) {
        entries.add(new LogEntry.Undeliverable(Math.max(end, batch.first), batch.last));
        end = batch.last + 1;
        return true;
      }
      boolean valid = true;
      if (BatchHeader.magic(bytes, 0) < RecordBatch.MAGIC_VALUE_V2) {
        for (Record record : OldBatch.records(bytes)) {
          valid =
              valid
                  && add(
                      batch, LogEntry.Key.of(record.offset(), Utils.toNullableArray(record.key())));
        }
      } else if (BatchHeader.recordCount(bytes, 0) > 0) {
        try (RecordStream records = RecordStream.openStored(bytes)) {
          while (valid && !isFull() && records.next()) {
            valid =
                records.offset() < end
                    || add(
                        batch,
                        LogEntry.Key.of(records.offset(), records.key(LogEntry.Key.HASHED_BYTES)));
          }
        }
      }
      return valid;
    }

    private boolean add(Batch batch, LogEntry.Key key) {
      if (key.first() >= end && key.first() <= batch.last && !isFull()) {
        entries.add(key);
        end = key.first() + 1;
      }
      return key.first() <= batch.last;
    }

    private boolean isFull() {
      return entries.size() >= maxEntries;
    }
  }
}
