package io.millrace.connect.cdc.verify;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.List;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// One state of a row, in the table or in a record.
///
/// @param key canonical; in a table without a key, it covers the whole row
/// @param label the key as JSON, exactly as in the record if there is one
/// @param columns a hash of each value; null if the row was deleted
record Version(
    Origin origin,
    String key,
    String label,
    int partition,
    long offset,
    long timestampMs,
    long @Nullable [] columns) {
  /// In place of a hash: PostgreSQL has omitted a large value that did not change.
  static final long UNCHANGED = 1;

  private static final int OVERHEAD_BYTES = 300;
  private static final List<Origin> ORIGINS = List.of(Origin.values());

  /// In the order in which they are read.
  enum Origin {
    BEFORE_SCAN,
    TABLE,
    DURING_SCAN
  }

  /// An estimate of the memory that a key's history needs.
  long heapBytes() {
    return OVERHEAD_BYTES
        + 4L * (key.length() + label.length())
        + (columns == null ? 0 : 3L * Long.BYTES * columns.length);
  }

  void writeTo(DataOutput out) throws IOException {
    out.writeByte(origin.ordinal());
    for (String text : List.of(key, label)) {
      byte[] bytes = Utils.utf8(text);
      out.writeInt(bytes.length);
      out.write(bytes);
    }
    out.writeInt(partition);
    out.writeLong(offset);
    out.writeLong(timestampMs);
    out.writeInt(columns == null ? -1 : columns.length);
    for (int i = 0; columns != null && i < columns.length; i++) {
      out.writeLong(columns[i]);
    }
  }

  static Version readFrom(DataInput in) throws IOException {
    return new Version(
        ORIGINS.get(in.readByte()),
        readText(in),
        readText(in),
        in.readInt(),
        in.readLong(),
        in.readLong(),
        readColumns(in));
  }

  private static String readText(DataInput in) throws IOException {
    byte[] bytes = new byte[in.readInt()];
    in.readFully(bytes);
    return Utils.utf8(bytes);
  }

  private static long @Nullable [] readColumns(DataInput in) throws IOException {
    int count = in.readInt();
    if (count < 0) {
      return null;
    }
    long[] columns = new long[count];
    for (int i = 0; i < count; i++) {
      columns[i] = in.readLong();
    }
    return columns;
  }
}
