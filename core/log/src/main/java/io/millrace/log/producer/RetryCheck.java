package io.millrace.log.producer;

import io.millrace.log.codec.BatchLimits;
import io.millrace.log.codec.RecordStream;
import io.millrace.log.codec.UnreadableBatchException;
import io.millrace.log.format.BatchHeader;
import io.millrace.log.format.BatchScanner;
import io.millrace.log.segment.LogSegments;
import io.millrace.log.segment.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Verifies that a batch with known sequence numbers is a retry of the stored batch. The numbers
/// alone do not prove it: a producer id may have been issued twice. Used once, under the log's
/// guard.
public final class RetryCheck {

  /// Bounds the search for a batch whose offset is no longer in the producer state.
  private static final int MAX_HEADERS = 1 << 14;

  private static final int BUFFER_BYTES = 4096;

  private final LogSegments segments;
  private final ProducerTable producers;
  private final ByteBuffer batch;
  private int headers;

  /// @param producers has just classified `batch` as [ProducerTable.Verdict#DUPLICATE]
  public RetryCheck(LogSegments segments, ProducerTable producers, ByteBuffer batch) {
    this.segments = segments;
    this.producers = producers;
    this.batch = batch;
  }

  public boolean isRetry() throws IOException {
    long offset = producers.duplicateFirstOffset();
    BatchScanner stored = offset >= 0 ? find(offset, offset + 1) : searchBackwards();
    if (stored == null) {
      return isPlausibleRetry();
    }
    if (BatchHeader.checksum(stored.header(), stored.at()) == BatchHeader.checksum(batch, 0)) {
      return true;
    }
    if (!stored.holds()) {
      return isPlausibleRetry();
    }
    ByteBuffer original = stored.whole().slice(stored.at(), stored.size());
    if (BatchHeader.recordCount(original, 0) <= BatchHeader.lastOffsetDelta(original, 0)) {
      return isPlausibleRetry();
    }
    // Some clients renew the timestamps of a retry. Kafka accepts that for the last five batches.
    return (offset >= 0
            || BatchHeader.baseTimestamp(original, 0) == BatchHeader.baseTimestamp(batch, 0))
        && BatchHeader.baseSequence(original, 0) == BatchHeader.baseSequence(batch, 0)
        && hasRecordsOf(original);
  }

  /// The remaining evidence if the stored records are deleted, compacted or unreadable: the
  /// producer state has a batch with exactly these sequence numbers, and a retry is not newer than
  /// the producer's last write. Older sequence numbers may come from a producer that has restarted
  /// them, so they need the stored records as proof.
  private boolean isPlausibleRetry() {
    ProducerState state = producers.producer(BatchHeader.producerId(batch, 0));
    return state != null
        && producers.duplicateFirstOffset() >= 0
        && BatchHeader.baseTimestamp(batch, 0)
            <= Math.max(state.lastTimestampMs, producers.duplicateTimestamp());
  }

  private @Nullable BatchScanner searchBackwards() throws IOException {
    long end = producers.duplicateLastOffset() + 1;
    for (long width = 64;
        end > segments.first().baseOffset() && headers < MAX_HEADERS;
        width *= 2) {
      long start = Math.max(0, end - width);
      BatchScanner found = find(start, end);
      if (found != null) {
        return found;
      }
      end = start;
    }
    return null;
  }

  private @Nullable BatchScanner find(long start, long end) throws IOException {
    for (int i = Math.max(0, segments.floor(start)); i <= segments.floor(end - 1); i++) {
      Segment segment = segments.get(i);
      BatchScanner scanner = segment.scan(segment.search().before(start), BUFFER_BYTES, false);
      while (++headers < MAX_HEADERS
          && segment.corruption().next(scanner)
          && scanner.baseOffset() < end) {
        if (scanner.lastOffset() >= start && hasFirstSequence(scanner.header(), scanner.at())) {
          return scanner;
        }
      }
    }
    return null;
  }

  private boolean hasFirstSequence(ByteBuffer header, int at) {
    if (BatchHeader.magic(header, at) < 2 || BatchHeader.baseSequence(header, at) < 0) {
      return false;
    }
    int distance = BatchHeader.baseSequence(batch, 0) - BatchHeader.baseSequence(header, at);
    return BatchHeader.producerId(header, at) == BatchHeader.producerId(batch, 0)
        && BatchHeader.producerEpoch(header, at) == BatchHeader.producerEpoch(batch, 0)
        && (distance & Integer.MAX_VALUE) <= BatchHeader.lastOffsetDelta(header, at);
  }

  private boolean hasRecordsOf(ByteBuffer original) {
    int limit = Math.max(BatchLimits.ON_LOOP, batch.limit());
    try (RecordStream stored = RecordStream.open(original, limit);
        RecordStream received = RecordStream.open(batch, limit)) {
      while (received.next()) {
        if (!stored.next()
            || !Arrays.equals(stored.key(limit), received.key(limit))
            || !Arrays.equals(stored.value(limit), received.value(limit))) {
          return false;
        }
      }
      return true;
    } catch (UnreadableBatchException _) {
      return producers.duplicateFirstOffset() >= 0
          && BatchHeader.baseTimestamp(original, 0) == BatchHeader.baseTimestamp(batch, 0);
    }
  }
}
