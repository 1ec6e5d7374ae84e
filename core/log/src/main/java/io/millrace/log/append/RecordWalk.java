package io.millrace.log.append;

import io.millrace.log.format.BatchHeader;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Walks the records of an uncompressed or decompressed batch in place.
///
/// A record is: length (varint), attributes (1), timestamp delta (varlong), offset delta (varint),
/// key length or -1 (varint), key, value length or -1 (varint), value, header count (varint), and
/// for each header key length, key, value length or -1, value.
final class RecordWalk {

  private final RecordRules rules = new RecordRules();
  private int cursor;

  /// Walks `BatchHeader.recordCount` records, and applies the [RecordRules].
  ///
  /// @return null when the structure is sound, else what is wrong with it; [#errors] tells of
  ///   single records
  @Nullable String walk(
      ByteBuffer bytes, int at, int size, boolean keysRequired, long oldestMs, long newestMs) {
    int count = BatchHeader.recordCount(bytes, at);
    long baseTimestamp = BatchHeader.baseTimestamp(bytes, at);
    bytes.clear().limit(at + size).position(at + BatchHeader.SIZE);
    return walk(bytes, count, baseTimestamp, Integer.MAX_VALUE, keysRequired, oldestMs, newestMs);
  }

  /// The same for records without a batch header, from position to limit.
  @Nullable String walk(
      ByteBuffer bytes,
      int count,
      long baseTimestamp,
      int maxRecordBytes,
      boolean keysRequired,
      long oldestMs,
      long newestMs) {
    rules.begin(keysRequired, oldestMs, newestMs);
    int end = bytes.limit();
    cursor = bytes.position();
    try {
      for (int i = 0; i < count; i++) {
        int length = readInt(bytes);
        int bodyEnd = cursor + length;
        if (length < 0 || bodyEnd > end || bodyEnd < cursor) {
          return "Record " + i + " claims " + length + " bytes, more than the batch has";
        }
        if (length > maxRecordBytes) {
          return "Record " + i + " has more than " + maxRecordBytes + " bytes";
        }
        cursor++;
        long timestamp = baseTimestamp + readLong(bytes);
        int offsetDelta = readInt(bytes);
        if (offsetDelta != i) {
          return "Record " + i + " has offset delta " + offsetDelta;
        }
        int keyLength = readInt(bytes);
        if (!skip(keyLength, bodyEnd) || !skip(readInt(bytes), bodyEnd)) {
          return "Record " + i + " is longer than it claims";
        }
        int headers = readInt(bytes);
        if (headers != 0 && !skipHeaders(bytes, headers, bodyEnd)) {
          return "Record " + i + " has malformed headers";
        }
        if (cursor != bodyEnd) {
          return "Record " + i + " does not have its declared length";
        }
        rules.check(i, keyLength >= 0, timestamp);
      }
    } catch (IndexOutOfBoundsException e) {
      return "A record extends past the end of its batch";
    }
    return cursor == end ? null : "There are " + (end - cursor) + " bytes after the last record";
  }

  static String timestampOutOfRange(long timestamp, long oldestMs, long newestMs) {
    return "Timestamp "
        + timestamp
        + " is out of range. The timestamp should be within ["
        + oldestMs
        + ", "
        + newestMs
        + "]";
  }

  /// Largest timestamp of the records walked, -1 without any.
  long maxTimestamp() {
    return rules.maxTimestamp();
  }

  /// Whether the structure is sound, but not each record.
  boolean hasErrors() {
    return rules.hasErrors();
  }

  /// The records at fault.
  RecordErrors errors() {
    return rules.errors();
  }

  /// Moves behind a field of `length` bytes; -1 stands for null.
  private boolean skip(int length, int bodyEnd) {
    if (length > 0) {
      if (length > bodyEnd - cursor) {
        return false;
      }
      cursor += length;
      return true;
    }
    return length >= -1;
  }

  private boolean skipHeaders(ByteBuffer bytes, int count, int bodyEnd) {
    if (count < 0 || count > bodyEnd - cursor) {
      return false;
    }
    for (int i = 0; i < count; i++) {
      int keyLength = readInt(bytes);
      if (keyLength < 0 || !skip(keyLength, bodyEnd) || !skip(readInt(bytes), bodyEnd)) {
        return false;
      }
    }
    return true;
  }

  private int readInt(ByteBuffer bytes) {
    int b = bytes.get(cursor++);
    int raw = b & 0x7f;
    for (int shift = 7; b < 0; shift += 7) {
      if (shift > 28) {
        throw new IndexOutOfBoundsException();
      }
      b = bytes.get(cursor++);
      raw |= (b & 0x7f) << shift;
    }
    return (raw >>> 1) ^ -(raw & 1);
  }

  private long readLong(ByteBuffer bytes) {
    int b = bytes.get(cursor++);
    long raw = b & 0x7f;
    for (int shift = 7; b < 0; shift += 7) {
      if (shift > 63) {
        throw new IndexOutOfBoundsException();
      }
      b = bytes.get(cursor++);
      raw |= (b & 0x7fL) << shift;
    }
    return (raw >>> 1) ^ -(raw & 1);
  }
}
