package io.millrace.log.append;

import io.millrace.log.codec.BatchLimits;
import io.millrace.log.codec.UnreadableBatchException;
import io.millrace.log.codec.UnreadableBatchException.Reason;
import io.millrace.log.config.LogConfig;
import io.millrace.log.format.BatchHeader;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.jspecify.annotations.Nullable;

/// Checks what a leader is asked to append, and sets offset, epoch and time in place. One for each
/// log, used under its guard; the findings are fields, valid until the next call.
///
/// The checks come in Kafka's order, so that a batch with several faults gets the same error.
/// Unlike in Kafka, offset deltas must count up from 0.
///
/// The records of a compressed batch are normally validated before the guard is taken, by an
/// [InlineValidator] or a [BatchOpening]. Otherwise a small batch is decompressed here.
public final class LeaderValidator {

  /// The newest codec came with produce version 7.
  private static final int MARKER_BYTES = BatchHeader.SIZE + 17;

  private static final short FIRST_VERSION_WITH_ZSTD = 7;

  private static final long NOT_OPENING = -1;

  private final CRC32C crc = new CRC32C();
  private final RecordWalk walk = new RecordWalk();

  private Errors error = Errors.NONE;
  private String message = "";
  private List<RecordError> recordErrors = List.of();
  private ByteBuffer bytes = ByteBuffer.allocate(0);
  private int position;
  private int length;
  private long lastOffset;
  private long maxTimestamp;
  private boolean isLong;
  private long decompressedBytes;

  /// Set if this serves a [BatchOpening]: the bytes of records that it may decompress.
  private long openingLimit = NOT_OPENING;

  private @Nullable BatchOpening opening;

  /// What a worker has to do first; null where the batch may be appended or never will be.
  public @Nullable BatchOpening opening() {
    return opening;
  }

  /// NONE when the batch may be appended.
  public Errors error() {
    return error;
  }

  public String message() {
    return message;
  }

  public List<RecordError> recordErrors() {
    return recordErrors;
  }

  /// What to write: the buffer that was given, or a rewritten batch.
  public ByteBuffer bytes() {
    return bytes;
  }

  public int position() {
    return position;
  }

  /// Without a partial batch at the end.
  public int length() {
    return length;
  }

  public long lastOffset() {
    return lastOffset;
  }

  public long maxTimestamp() {
    return maxTimestamp;
  }

  long decompressedBytes() {
    return decompressedBytes;
  }

  /// Validates a client's batch for a [BatchOpening]. The append sets its offsets and append time.
  void open(
      ByteBuffer given,
      int at,
      int size,
      LogConfig config,
      short produceVersion,
      long nowMs,
      long maxBytes) {
    openingLimit = maxBytes;
    validate(given, at, size, config, AppendOrigin.CLIENT, produceVersion, -1, 0, nowMs);
  }

  /// Checks one batch and gives it the offsets from `nextOffset` on.
  public boolean validate(
      ByteBuffer given,
      int at,
      int available,
      LogConfig config,
      AppendOrigin origin,
      short produceVersion,
      int leaderEpoch,
      long nextOffset,
      long nowMs) {
    begin(given, at);
    int size = BatchFraming.sizeAt(given, at, at + available);
    if (size == BatchFraming.MALFORMED) {
      return refuse(Errors.CORRUPT_MESSAGE, "The batch has an impossible length or magic");
    }
    if (size == BatchFraming.PARTIAL) {
      return refuse(
          Errors.INVALID_RECORD,
          "Produce requests must have at least one record batch per partition");
    }
    if (!oneBatchOfMagic2(given, at, size, available)) {
      return false;
    }
    length = size;
    if (origin.isClient()) {
      if (origin == AppendOrigin.CLIENT
          && BatchHeader.codec(given, at) == CompressionType.ZSTD.id
          && produceVersion < FIRST_VERSION_WITH_ZSTD) {
        return refuse(
            Errors.UNSUPPORTED_COMPRESSION_TYPE,
            "Produce requests with version " + produceVersion + " must not use ZStandard");
      }
      if (BatchHeader.baseOffset(given, at) != 0) {
        return refuse(Errors.INVALID_RECORD, "The base offset of the record batch should be 0");
      }
    }
    if (!soundSize(given, at, size, config)) {
      return false;
    }
    if (origin.isClient() && !clientMayWrite(given, at)) {
      return false;
    }
    boolean sound =
        validateRecords(given, at, size, config, origin, leaderEpoch, nextOffset, nowMs);
    if (isLong) {
      opening = new BatchOpening(config, produceVersion, nowMs);
    }
    return sound;
  }

  /// Checks batches that already carry offsets and epoch (Raft's).
  public boolean validateAssigned(
      ByteBuffer given, int at, int available, LogConfig config, int leaderEpoch, long nextOffset) {
    begin(given, at);
    long next = nextOffset;
    int end = at + available;
    for (int batch = at; batch < end; ) {
      int size = BatchFraming.sizeAt(given, batch, end);
      if (size < BatchHeader.SIZE || BatchHeader.magic(given, batch) != 2) {
        return refuse(Errors.CORRUPT_MESSAGE, "Not a whole batch of magic 2");
      }
      if (BatchHeader.leaderEpoch(given, batch) != leaderEpoch) {
        return refuse(
            Errors.INVALID_RECORD,
            "Append from Raft leader did not set the batch epoch correctly, expected "
                + leaderEpoch
                + " but the batch has "
                + BatchHeader.leaderEpoch(given, batch));
      }
      if (BatchHeader.baseOffset(given, batch) < next) {
        return refuse(
            Errors.INVALID_RECORD,
            "Out of order offset " + BatchHeader.baseOffset(given, batch) + " below " + next);
      }
      if (!soundSize(given, batch, size, config)) {
        return false;
      }
      lastOffset = BatchHeader.lastOffset(given, batch);
      maxTimestamp = Math.max(maxTimestamp, BatchHeader.maxTimestamp(given, batch));
      next = lastOffset + 1;
      batch += size;
      length += size;
    }
    return length > 0 || refuse(Errors.INVALID_RECORD, "No batch to append");
  }

  private void begin(ByteBuffer given, int at) {
    error = Errors.NONE;
    message = "";
    recordErrors = List.of();
    opening = null;
    isLong = false;
    decompressedBytes = 0;
    bytes = given;
    position = at;
    length = 0;
    lastOffset = -1;
    maxTimestamp = -1;
    // Absolute reads are bounded by the limit.
    given.clear();
  }

  private boolean oneBatchOfMagic2(ByteBuffer given, int at, int size, int available) {
    if (BatchHeader.magic(given, at) != 2) {
      return refuse(
          Errors.INVALID_RECORD,
          "Produce requests are only allowed to contain record batches with magic version 2");
    }
    int second = BatchFraming.sizeAt(given, at + size, at + available);
    if (second == BatchFraming.MALFORMED) {
      return refuse(Errors.CORRUPT_MESSAGE, "Malformed bytes after the batch");
    }
    return second == BatchFraming.PARTIAL
        || refuse(
            Errors.INVALID_RECORD,
            "Produce requests are only allowed to contain exactly one record batch per partition");
  }

  private boolean soundSize(ByteBuffer given, int at, int size, LogConfig config) {
    // A refused marker would leave its transaction committed in only some partitions.
    boolean isMarker = size == MARKER_BYTES && BatchHeader.isControl(given, at);
    if (size > config.maxMessageBytes() && !isMarker) {
      return refuse(
          Errors.MESSAGE_TOO_LARGE,
          "The record batch size is "
              + size
              + " bytes which exceeds the maximum configured value of "
              + config.maxMessageBytes());
    }
    if (size < BatchHeader.SIZE || !BatchHeader.checksumHolds(given, at, size, crc)) {
      return refuse(Errors.CORRUPT_MESSAGE, "Record is corrupt: checksum mismatch");
    }
    given.clear();
    return true;
  }

  private boolean clientMayWrite(ByteBuffer given, int at) {
    int lastDelta = BatchHeader.lastOffsetDelta(given, at);
    int count = BatchHeader.recordCount(given, at);
    if (lastDelta < 0) {
      return refuse(Errors.INVALID_RECORD, "Batch has an invalid offset range up to " + lastDelta);
    }
    if (count <= 0) {
      return refuse(Errors.INVALID_RECORD, "Invalid reported count for record batch: " + count);
    }
    if (lastDelta + 1L != count) {
      return refuse(
          Errors.INVALID_RECORD,
          "Inconsistent batch offset range 0.." + lastDelta + " and count of records " + count);
    }
    if (BatchHeader.isControl(given, at)) {
      return refuse(Errors.INVALID_RECORD, "Clients are not allowed to write control records");
    }
    if (BatchHeader.hasProducerId(given, at) && BatchHeader.baseSequence(given, at) < 0) {
      return refuse(
          Errors.INVALID_RECORD,
          "Invalid sequence number "
              + BatchHeader.baseSequence(given, at)
              + " in record batch with producerId "
              + BatchHeader.producerId(given, at));
    }
    return true;
  }

  private boolean validateRecords(
      ByteBuffer given,
      int at,
      int size,
      LogConfig config,
      AppendOrigin origin,
      int leaderEpoch,
      long nextOffset,
      long nowMs) {
    int codec = BatchHeader.codec(given, at);
    if (codec > CompressionType.ZSTD.id) {
      return refuse(Errors.INVALID_RECORD, "Unknown compression type id " + codec);
    }
    int lastDelta = BatchHeader.lastOffsetDelta(given, at);
    if (lastDelta < 0) {
      return refuse(Errors.INVALID_RECORD, "Batch has an invalid offset range up to " + lastDelta);
    }
    if (BatchHeader.isLogAppendTime(given, at)) {
      recordErrors =
          List.of(new RecordError(0, "Producer should not set timestamp type to LogAppendTime."));
      return refuse(Errors.INVALID_TIMESTAMP, "Invalid timestamp type in batch");
    }
    boolean opened = origin == AppendOrigin.CLIENT_OPENED;
    boolean control = BatchHeader.isControl(given, at);
    // A coordinator's time never goes back, so it stays ahead after the clock is corrected.
    boolean checkTime = !control && origin != AppendOrigin.COORDINATOR;
    long oldestMs = checkTime ? config.oldestTimestamp(nowMs) : Long.MIN_VALUE;
    long newestMs = checkTime ? config.newestTimestamp(nowMs) : Long.MAX_VALUE;
    boolean keysRequired = config.compact() && !control;
    Compression target = control || opened ? null : config.recompression(codec);

    if (target == null && codec == CompressionType.NONE.id) {
      String unsound = walk.walk(given, at, size, keysRequired, oldestMs, newestMs);
      given.clear();
      if (unsound != null) {
        return refuse(Errors.INVALID_RECORD, unsound);
      }
      if (walk.hasErrors()) {
        return refuseRecords(walk.errors());
      }
      maxTimestamp = walk.maxTimestamp();
    } else if (opened) {
      maxTimestamp = BatchHeader.maxTimestamp(given, at);
    } else {
      // The limit for clients must not stop a coordinator.
      int maxRecordBytes =
          origin.isClient() ? config.maxDecompressedRecordBytes() : Integer.MAX_VALUE;
      var records =
          new StreamedRecords(
              given.slice(at, size), maxRecordBytes, keysRequired, oldestMs, newestMs);
      if (!validateStream(records, streamLimit(origin, size), target, config.maxMessageBytes())) {
        return false;
      }
    }
    boolean appendTime =
        config.timestampType() == TimestampType.LOG_APPEND_TIME && openingLimit == NOT_OPENING;
    if (appendTime) {
      maxTimestamp = nowMs;
    }
    lastOffset = nextOffset + lastDelta;
    BatchHeader.setBaseOffset(bytes, position, nextOffset);
    BatchHeader.setLeaderEpoch(bytes, position, leaderEpoch);
    BatchHeader.setMaxTimestamp(bytes, position, length, appendTime, maxTimestamp, crc);
    bytes.clear();
    return true;
  }

  private long streamLimit(AppendOrigin origin, int size) {
    if (openingLimit != NOT_OPENING) {
      return openingLimit;
    }
    return origin.isClient() ? BatchLimits.ON_LOOP : BatchLimits.contentOf(size);
  }

  /// @param target null if the batch keeps its codec
  private boolean validateStream(
      StreamedRecords records, long maxBytes, @Nullable Compression target, int maxBatchBytes) {
    ByteBuffer rewritten = null;
    try {
      if (target == null) {
        records.validate(maxBytes);
      } else {
        rewritten = records.recompress(maxBytes, target, maxBatchBytes);
      }
    } catch (UnreadableBatchException e) {
      decompressedBytes = Math.min(maxBytes, BatchLimits.ON_LOOP);
      return refuseUnreadable(e);
    }
    decompressedBytes = records.bytesRead();
    maxTimestamp = records.maxTimestamp();
    if (!records.errors().isEmpty()) {
      return refuseRecords(records.errors());
    }
    if (rewritten != null) {
      bytes = rewritten;
      position = rewritten.position();
      length = rewritten.remaining();
    } else if (target != null) {
      return refuse(
          Errors.MESSAGE_TOO_LARGE,
          "The recompressed record batch exceeds the maximum configured value of " + maxBatchBytes);
    }
    return true;
  }

  /// Not CORRUPT_MESSAGE, at which producers send the same bytes again.
  private boolean refuseUnreadable(UnreadableBatchException e) {
    if (e.reason() == Reason.LONG) {
      isLong = true;
      return refuse(Errors.REQUEST_TIMED_OUT, "The batch was not decompressed");
    }
    return refuse(
        e.reason() == Reason.NO_CODEC ? Errors.UNSUPPORTED_COMPRESSION_TYPE : Errors.INVALID_RECORD,
        "The batch cannot be decompressed: " + e.getMessage());
  }

  private boolean refuseRecords(RecordErrors found) {
    List<RecordError> errors = found.list();
    recordErrors = errors;
    return found.isAboutTime()
        ? refuse(
            Errors.INVALID_TIMESTAMP,
            "One or more records have been rejected due to invalid timestamp")
        : refuse(
            Errors.INVALID_RECORD,
            "One or more records have been rejected due to "
                + errors.size()
                + " record errors in total, and only showing the first three errors at most: "
                + errors.subList(0, Math.min(errors.size(), 3)));
  }

  private boolean refuse(Errors why, String text) {
    error = why;
    message = text;
    return false;
  }
}
