package io.millrace.network.request.traffic;

import io.millrace.runtime.FileSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// How old records are when a consumer gets them: the time of delivery less the records' own, of a
/// batch every [#EVERY_NANOS] at most. That reads some bytes that are about to be sent anyway.
///
/// The records' time is their producer's clock, or the broker's where the topic says so. What lies
/// on the disk only is left out: a loop does not wait for it. Belongs to its loop.
public final class DeliveryTimes {

  private static final long EVERY_NANOS = 50_000_000L;
  private static final int MAGIC_AT = 16;
  private static final int MAX_TIMESTAMP_AT = 35;
  private static final int READ_BYTES = MAX_TIMESTAMP_AT + Long.BYTES;

  private final TimeCounts ages = new TimeCounts();
  private @Nullable ByteBuffer keptHead;
  private long sumMs;
  private boolean looked;
  private long lookedNanos;

  /// Whether it is time to look at a batch again.
  public boolean isDue(long nowNanos) {
    return !looked || nowNanos - lookedNanos >= EVERY_NANOS;
  }

  /// Looks at the first batch of what a consumer is sent.
  public void look(FileSlice records, long nowNanos, long nowMs) {
    looked = true;
    lookedNanos = nowNanos;
    if (records.length() < READ_BYTES
        || !(records.recent() || records.file().isResident(records.position(), READ_BYTES))) {
      return;
    }
    ByteBuffer head = emptyHead();
    try {
      if (records.file().read(head, records.position()) < READ_BYTES) {
        return;
      }
    } catch (IOException _) {
      // Whoever sends the records finds that out, too, and knows what to do.
      return;
    }
    long writtenMs = head.getLong(MAX_TIMESTAMP_AT);
    if (head.get(MAGIC_AT) == 2 && writtenMs >= 0) {
      onDelivery(Math.max(0, nowMs - writtenMs));
    }
  }

  /// Direct, since a file is read into the heap only by way of another buffer.
  private ByteBuffer emptyHead() {
    if (keptHead == null) {
      keptHead = ByteBuffer.allocateDirect(READ_BYTES);
    }
    return keptHead.clear();
  }

  void onDelivery(long ageMs) {
    ages.add(ageMs);
    sumMs += ageMs;
  }

  void add(DeliveryTimes other) {
    ages.add(other.ages);
    sumMs += other.sumMs;
  }

  /// In milliseconds.
  public TimeCounts ages() {
    return ages;
  }

  public long sumMs() {
    return sumMs;
  }
}
