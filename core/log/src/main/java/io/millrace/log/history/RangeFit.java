package io.millrace.log.history;

import io.millrace.log.append.BatchFraming;
import io.millrace.log.epoch.LeaderEpochs;
import io.millrace.log.format.BatchHeader;
import io.millrace.log.history.Comparison.Reason;
import io.millrace.log.segment.CorruptRange;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Compares another replica's batches with all that is still known about a corrupt range: its
/// offsets, leader epochs and size.
///
/// @param misfit why they are not the beginning of the range; null if they are
/// @param sound whether they are intact. If not, a misfit says nothing about the range
/// @param length the bytes of the batches that fit
/// @param nextOffset after these
public record RangeFit(@Nullable String misfit, boolean sound, int length, long nextOffset) {

  /// @param damage whether it was found at startup, so that epochs may have begun within it
  /// @param atEnd whether the log ends with it, so that it may have had further offsets
  /// @param lostFile whether its segment's file was lost or shortened
  public record Range(
      CorruptRange corrupt,
      LeaderEpochs epochs,
      boolean compacted,
      boolean damage,
      boolean atEnd,
      boolean lostFile) {}

  /// @param bytes whole batches; a partial one at the end is ignored
  public static RangeFit of(Range local, ByteBuffer bytes, int from, int length) {
    CorruptRange range = local.corrupt;
    CRC32C crc = new CRC32C();
    int end = from + length;
    int at = from;
    long next = range.firstOffset();
    for (int size = BatchFraming.sizeAt(bytes, at, end);
        size != BatchFraming.PARTIAL && (at == from || at - from < range.length());
        size = BatchFraming.sizeAt(bytes, at, end)) {
      if (size == BatchFraming.MALFORMED || !BatchHeader.holds(bytes, at, size, crc)) {
        return unsound("the data received for offset " + next + " is not a complete batch");
      }
      if (misfit(local, bytes, at, next, range.length() - (at - from) - size)
          instanceof String misfit) {
        return other(misfit);
      }
      next = BatchHeader.lastOffset(bytes, at) + 1;
      at += size;
    }
    if (at == from) {
      return unsound("no complete batch was received");
    }
    // A less compacted replica can fill the bytes with only some of the range's offsets.
    if (at - from == range.length()
        && next < range.nextOffset()
        && (local.lostFile
            || end - at < BatchHeader.SIZE
            || BatchHeader.baseOffset(bytes, at) < range.nextOffset())) {
      return other("the offsets below " + next + " do not fill the corrupt range");
    }
    return new RangeFit(null, true, at - from, next);
  }

  /// Why an intact batch is not the one that followed offset `next - 1`; null if it is.
  ///
  /// @param left the bytes of the range that remain after it
  private static @Nullable String misfit(
      Range local, ByteBuffer bytes, int at, long next, int left) {
    if (BatchHeader.magic(bytes, at) != 2 || BatchHeader.lastOffsetDelta(bytes, at) < 0) {
      return "the data received is not a batch with magic 2";
    }
    CorruptRange range = local.corrupt;
    long base = BatchHeader.baseOffset(bytes, at);
    long last = BatchHeader.lastOffset(bytes, at);
    int epoch = BatchHeader.leaderEpoch(bytes, at);
    if (base < next || (base > next && !local.compacted)) {
      return "it begins at offset " + base + " instead of " + next;
    }
    boolean fills =
        local.atEnd
            ? left > 0 || (left == 0 && last + 1 >= range.nextOffset())
            : last < range.nextOffset() && (left > 0 ? last + 1 < range.nextOffset() : left == 0);
    if (!fills) {
      return "offsets " + base + " to " + last + " do not fill the corrupt range";
    }
    // Epochs that seem to begin within a damaged end have no records.
    int known = local.epochs.epochForOffset(local.atEnd ? range.firstOffset() : base);
    int latest = local.damage ? local.epochs.epochForOffset(range.nextOffset()) : known;
    return known >= 0 && (epoch < known || epoch > latest)
        ? "offset " + base + " was written in epoch " + epoch + " instead of " + known
        : null;
  }

  private static RangeFit unsound(String why) {
    return new RangeFit(why, false, 0, 0);
  }

  private static RangeFit other(String why) {
    return new RangeFit(why, true, 0, 0);
  }

  public boolean fits() {
    return misfit == null;
  }

  /// @param offset the range's first one
  /// @param sizeMayDiffer whether the replicas compact the log, or the size is that of a lost file
  public Comparison toComparison(long offset, boolean sizeMayDiffer) {
    if (fits()) {
      return Comparison.SAME;
    }
    if (!sound) {
      return new Comparison.Unknown(Reason.UNREADABLE, offset);
    }
    return sizeMayDiffer
        ? new Comparison.Unknown(Reason.OTHER_SIZE, offset)
        : new Comparison.Diverged(offset, offset, Comparison.Evidence.RECORDS);
  }
}
