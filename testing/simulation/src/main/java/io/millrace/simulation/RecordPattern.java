package io.millrace.simulation;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.millrace.simulation.model.ClientHistory;
import java.nio.ByteBuffer;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.ByteUtils;

/// Finds a record in any file that embeds batches, such as a segment, a journal or an object.
/// Compressed batches are found only in files that consist of batches.
final class RecordPattern {
  private final String value;

  /// The key and the value as a batch encodes them, one character per byte.
  private final String encoded;

  RecordPattern(String key, String value) {
    this.value = value;
    ByteBuffer bytes = ByteBuffer.allocate(key.length() + value.length() + 2 * Long.BYTES);
    ByteUtils.writeVarint(key.length(), bytes);
    bytes.put(Utils.utf8(key));
    if (value.endsWith(ClientHistory.TOMBSTONE)) {
      ByteUtils.writeVarint(-1, bytes);
    } else {
      ByteUtils.writeVarint(value.length(), bytes);
      bytes.put(Utils.utf8(value));
    }
    this.encoded = new String(bytes.array(), 0, bytes.position(), ISO_8859_1);
  }

  boolean isIn(byte[] content) {
    return new String(content, ISO_8859_1).contains(encoded) || isCompressedIn(content);
  }

  private boolean isCompressedIn(byte[] content) {
    try {
      for (RecordBatch batch : MemoryRecords.readableRecords(ByteBuffer.wrap(content)).batches()) {
        if (batch.isCompressed() && batch.isValid()) {
          for (Record record : batch) {
            if (record.hasKey() && ClientHistory.valueOf(record).equals(value)) {
              return true;
            }
          }
        }
      }
    } catch (RuntimeException _) {
      // The file has another format.
    }
    return false;
  }
}
