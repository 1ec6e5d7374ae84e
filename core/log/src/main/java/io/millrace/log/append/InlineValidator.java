package io.millrace.log.append;

import io.millrace.log.codec.BatchLimits;
import io.millrace.log.codec.Decompressor;
import io.millrace.log.config.LogConfig;
import io.millrace.log.format.BatchHeader;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/// Validates the records of small compressed batches on an event loop, before the partition's guard
/// is taken. A batch that it does not accept is left to a worker, see [BatchOpening]. One for each
/// connection.
///
/// The work is limited for each batch ([BatchLimits#onLoop]) and for each turn of the loop, since a
/// request may have thousands of batches.
public final class InlineValidator {

  private static final int TURN_BYTES = 2 * BatchLimits.ON_LOOP;

  private final RecordWalk walk = new RecordWalk();
  private final CRC32C crc = new CRC32C();
  private int turnBytesLeft = TURN_BYTES;

  /// A request begins, or continues after a worker has run.
  public void beginTurn() {
    turnBytesLeft = TURN_BYTES;
  }

  /// Checks a compressed batch that keeps its codec, and corrects its max timestamp in place.
  /// Leaves `bytes` cleared.
  ///
  /// @param size of the batch, which has a whole header of magic 2
  /// @return whether it can be appended as [AppendOrigin#CLIENT_OPENED]
  public boolean accepts(ByteBuffer bytes, int at, int size, LogConfig config, long nowMs) {
    if (BatchHeader.isLogAppendTime(bytes, at)
        || !hasValidRecords(bytes, at, size, config, nowMs)) {
      return false;
    }
    if (BatchHeader.maxTimestamp(bytes, at) != walk.maxTimestamp()) {
      // The append verifies the checksum, but a new one would hide corruption.
      if (!BatchHeader.checksumHolds(bytes, at, size, crc)) {
        return false;
      }
      BatchHeader.setMaxTimestamp(bytes, at, size, false, walk.maxTimestamp(), crc);
    }
    return true;
  }

  private boolean hasValidRecords(
      ByteBuffer bytes, int at, int size, LogConfig config, long nowMs) {
    int codec = BatchHeader.codec(bytes, at);
    try (Decompressor decompressor = Decompressor.acquire()) {
      ByteBuffer records =
          decompressor.decompress(codec, bytes, at + BatchHeader.SIZE, at + size, limit(size));
      if (records == null) {
        return false;
      }
      turnBytesLeft -= records.limit();
      String fault =
          walk.walk(
              records,
              BatchHeader.recordCount(bytes, at),
              BatchHeader.baseTimestamp(bytes, at),
              config.maxDecompressedRecordBytes(),
              config.compact(),
              config.oldestTimestamp(nowMs),
              config.newestTimestamp(nowMs));
      return fault == null && !walk.hasErrors();
    }
  }

  /// Runs the opening of a batch that needs another codec.
  ///
  /// @return false if the batch is too long for the loop
  public boolean recompresses(BatchOpening opening, ByteBuffer bytes, int at, int size) {
    boolean done = opening.run(bytes, at, size, limit(size));
    turnBytesLeft -= (int) opening.decompressedBytes();
    return done;
  }

  private int limit(int size) {
    return Math.clamp(turnBytesLeft, 0, BatchLimits.onLoop(size));
  }
}
