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

  /// In the place of a varint of more than two bytes.
  private static final int LONGER = Integer.MIN_VALUE;

  /// The largest length that a varint of two bytes holds.
  private static final int MAX_PLAIN_BYTES = (1 << 13) - 1;

  private @Nullable RecordErrors errors;
  private long maxTimestamp;
  private int cursor;

  /// Walks `BatchHeader.recordCount` records and finds their largest timestamp.
  ///
  /// @param keysRequired whether a record without key is an error (compacted topic)
  /// @param oldestMs records before are errors; records without timestamp (-1) never are
  /// @param newestMs records after are errors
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
    errors = null;
    maxTimestamp = -1;
    int end = bytes.limit();
    cursor = bytes.position();
    try {
      int plain =
          maxRecordBytes < MAX_PLAIN_BYTES
              ? 0
              : skipPlain(bytes, count, baseTimestamp, keysRequired, oldestMs, newestMs);
      for (int i = plain; i < count; i++) {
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
        if (timestamp > maxTimestamp) {
          maxTimestamp = timestamp;
        }
        if (keysRequired && keyLength < 0) {
          errors().keyless(i);
        } else if ((timestamp < oldestMs || timestamp > newestMs) && timestamp != -1) {
          errors().outOfTime(i, timestamp, oldestMs, newestMs);
        }
      }
    } catch (IndexOutOfBoundsException e) {
      return "A record extends past the end of its batch";
    }
    return cursor == end ? null : "There are " + (end - cursor) + " bytes after the last record";
  }

  /// Moves behind the first records as long as they are small, sound and without headers. Such a
  /// record takes three reads here, and nine in [#walk], which judges all others.
  ///
  /// @return how many they are
  private int skipPlain(
      ByteBuffer bytes,
      int count,
      long baseTimestamp,
      boolean keysRequired,
      long oldestMs,
      long newestMs) {
    int end = bytes.limit();
    int at = cursor;
    long largest = maxTimestamp;
    int i = 0;
    for (; i < count && at <= end - Long.BYTES; i++) {
      // Length, attributes and both deltas leave at least one byte of it for the key's length.
      long word = bytes.getLong(at);
      int lengthBytes = shortSize(word);
      int length = shortValue(word);
      word <<= Byte.SIZE * (lengthBytes + 1);
      int timeBytes = shortSize(word);
      int timeDelta = shortValue(word);
      word <<= Byte.SIZE * timeBytes;
      int offsetBytes = shortSize(word);
      int offsetDelta = shortValue(word);
      word <<= Byte.SIZE * offsetBytes;
      int keyLength = shortValue(word);
      int next = at + lengthBytes + length;
      int valueAt = at + lengthBytes + timeBytes + offsetBytes + 2 + Math.max(0, keyLength);
      long timestamp = baseTimestamp + timeDelta;
      if (length < 0
          || next > end
          || timeDelta == LONGER
          || offsetDelta != i
          || word < 0
          || keyLength < (keysRequired ? 0 : -1)
          || valueAt + Short.BYTES > next
          || timestamp < oldestMs
          || timestamp > newestMs) {
        break;
      }
      word = (long) bytes.getShort(valueAt) << (Long.SIZE - Short.SIZE);
      int valueLength = shortValue(word);
      if (valueLength < -1
          || valueAt + shortSize(word) + Math.max(0, valueLength) != next - 1
          || bytes.get(next - 1) != 0) {
        break;
      }
      if (timestamp > largest) {
        largest = timestamp;
      }
      at = next;
    }
    cursor = at;
    maxTimestamp = largest;
    return i;
  }

  /// The bytes of the varint that a word begins with, if it has one or two.
  private static int shortSize(long word) {
    return word >= 0 ? 1 : 2;
  }

  /// Its value, or [#LONGER].
  private static int shortValue(long word) {
    int raw = (int) (word >>> 56);
    if (word < 0) {
      int second = (byte) (word >>> 48);
      if (second < 0) {
        return LONGER;
      }
      raw = (raw & 0x7f) | second << 7;
    }
    return (raw >>> 1) ^ -(raw & 1);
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
    return maxTimestamp;
  }

  /// Whether the structure is sound, but not each record.
  boolean hasErrors() {
    return errors != null;
  }

  /// The records at fault.
  RecordErrors errors() {
    if (errors == null) {
      errors = new RecordErrors();
    }
    return errors;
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
