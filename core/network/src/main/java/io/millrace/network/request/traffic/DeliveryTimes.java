package io.millrace.network.request.traffic;

import io.millrace.runtime.FileSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Estimates the ages of all records that are sent to consumers. Confined to its loop.
///
/// A slice is sampled with a probability proportional to its size, and its records are weighted by
/// the inverse. So the backlog after a stall counts in full, while any load costs about
/// [#SAMPLES_PER_SECOND]. Only batch headers are read, and only from the page cache.
public final class DeliveryTimes {

  private static final double SAMPLES_PER_SECOND = 20;
  private static final long HALF_LIFE_NANOS = 700_000_000L;

  /// Its multiples modulo 1 are uniform, and do not resonate with consumers that take turns.
  private static final double GOLDEN_RATIO = 0.6180339887498949;

  /// The rest of a slice is extrapolated from these batches.
  private static final int MAX_BATCHES = 16;

  private static final int MAX_AGES_PER_BATCH = 16;

  // The batch header.
  private static final int LENGTH_AT = 8;
  private static final int LENGTH_END = 12;
  private static final int MAGIC_AT = 16;
  private static final int ATTRIBUTES_AT = 21;
  private static final int BASE_TIMESTAMP_AT = 27;
  private static final int MAX_TIMESTAMP_AT = 35;
  private static final int RECORD_COUNT_AT = 57;
  private static final int HEADER_BYTES = 61;
  private static final int LOG_APPEND_TIME = 0x08;
  private static final int CONTROL = 0x20;
  private static final int DELETE_HORIZON = 0x40;

  private final TimeCounts ages = new TimeCounts();
  private @Nullable ByteBuffer buffer;
  private double sumMs;

  /// The fraction of a record that is not counted yet.
  private double remainder;

  /// Decays, and so approximates the bytes per second.
  private long recentBytes;

  private long period;
  private double draw;

  /// Must be called for each slice that is sent.
  ///
  /// @return the weight for [#sample], or 0 to skip the slice
  public double nextWeight(int bytes, long nowNanos) {
    long current = nowNanos / HALF_LIFE_NANOS;
    if (current != period) {
      recentBytes >>= Math.clamp(current - period, 0, Long.SIZE - 1);
      period = current;
    }
    recentBytes += bytes;
    draw += GOLDEN_RATIO;
    draw -= (int) draw;
    double weight = Math.max(1, recentBytes / (SAMPLES_PER_SECOND * bytes));
    return draw * weight < 1 ? weight : 0;
  }

  public void sample(FileSlice slice, double weight, long nowMs) {
    int position = 0;
    double records = 0;
    long firstAgeMs = 0;
    long lastAgeMs = 0;
    for (int batch = 0; batch < MAX_BATCHES; batch++) {
      ByteBuffer header = readHeader(slice, position);
      if (header == null) {
        return;
      }
      position += LENGTH_END + header.getInt(LENGTH_AT);
      short attributes = header.getShort(ATTRIBUTES_AT);
      long maxMs = header.getLong(MAX_TIMESTAMP_AT);
      long baseMs =
          (attributes & (LOG_APPEND_TIME | DELETE_HORIZON)) == 0
              ? header.getLong(BASE_TIMESTAMP_AT)
              : maxMs;
      if ((attributes & CONTROL) == 0 && baseMs >= 0 && maxMs >= 0) {
        firstAgeMs = records == 0 ? nowMs - baseMs : firstAgeMs;
        lastAgeMs = nowMs - maxMs;
        double count = weight * Math.max(0, header.getInt(RECORD_COUNT_AT));
        spread(count, nowMs - baseMs, lastAgeMs);
        records += count;
      }
    }
    double rest = (double) (slice.length() - position) / position;
    long restMs = (long) (rest * Math.max(0, firstAgeMs - lastAgeMs));
    spread(rest * records, lastAgeMs, lastAgeMs - restMs);
  }

  /// Null unless the slice has a whole batch of the current format there, in the page cache.
  private @Nullable ByteBuffer readHeader(FileSlice slice, int position) {
    long at = slice.position() + position;
    int left = slice.length() - position;
    if (left < HEADER_BYTES || !(slice.recent() || slice.file().isResident(at, HEADER_BYTES))) {
      return null;
    }
    if (buffer == null) {
      buffer = ByteBuffer.allocateDirect(HEADER_BYTES);
    }
    try {
      if (slice.file().read(buffer.clear(), at) < HEADER_BYTES) {
        return null;
      }
    } catch (IOException _) {
      return null; // Sending the slice fails too, and handles the error.
    }
    int size = LENGTH_END + buffer.getInt(LENGTH_AT);
    return buffer.get(MAGIC_AT) == 2 && size >= HEADER_BYTES && size <= left ? buffer : null;
  }

  /// Assumes that the records were created at an even rate.
  private void spread(double records, long firstAgeMs, long lastAgeMs) {
    long fromMs = Math.max(0, firstAgeMs);
    long spanMs = Math.max(0, lastAgeMs) - fromMs;
    int parts = Math.clamp(Math.abs(spanMs), 1, MAX_AGES_PER_BATCH);
    for (int part = 0; part < parts; part++) {
      remainder += records / parts;
      long count = Math.round(remainder);
      remainder -= (double) count;
      long ageMs = fromMs + Math.round((part + 0.5) / parts * (double) spanMs);
      ages.add(ageMs, count);
      sumMs += (double) ageMs * (double) count;
    }
  }

  void add(DeliveryTimes other) {
    ages.add(other.ages);
    sumMs += other.sumMs;
  }

  /// In milliseconds.
  public TimeCounts ages() {
    return ages;
  }

  public double sumMs() {
    return sumMs;
  }
}
