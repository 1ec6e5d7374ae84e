package io.millrace.replication.frame;

import io.millrace.peer.WireTags;
import io.millrace.runtime.Connection;
import io.millrace.runtime.DiskFile;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.utils.internals.ByteUtils;

/// Collects the rows of one frame, and writes it as a Fetch response. Reused for each frame.
public final class FrameWriter {

  /// From the correlation id to the number of tagged fields.
  private static final int RESPONSE_BYTES = 3 * Integer.BYTES + Short.BYTES + 3;

  private static final int TAG_BYTES = ByteUtils.sizeOfUnsignedVarint(WireTags.FRAMES);
  private static final byte NO_TOPICS = 1;

  private final ArrayList<Row> rows = new ArrayList<>();
  private int count;
  private int written;

  FrameWriter() {}

  int count() {
    return count;
  }

  Row row(int index) {
    return rows.get(index);
  }

  /// The next row, to be filled.
  Row addRow() {
    if (count == rows.size()) {
      rows.add(new Row());
    }
    return rows.get(count++);
  }

  void writeHead(Connection out, int correlationId, long number, int heldMicros) {
    long frameBytes = Row.FRAME_HEADER_BYTES;
    for (int i = 0; i < count; i++) {
      frameBytes += Row.HEADER_BYTES + (long) rows.get(i).length;
    }
    int size = Math.toIntExact(frameBytes);
    int headBytes = RESPONSE_BYTES + TAG_BYTES + ByteUtils.sizeOfUnsignedVarint(size);
    ByteBuffer head = out.reserve(Integer.BYTES + headBytes + Row.FRAME_HEADER_BYTES);
    writeResponse(head.putInt(Math.addExact(headBytes, size)), correlationId, Errors.NONE, 1);
    ByteUtils.writeUnsignedVarint(WireTags.FRAMES, head);
    ByteUtils.writeUnsignedVarint(size, head);
    head.putLong(number).putInt(heldMicros);
    out.commit();
  }

  /// Writes a slice of the rows, and hands their file references to the connection.
  ///
  /// @return whether the frame is complete
  boolean writeRows(Connection out) {
    for (int end = Math.min(count, written + FrameStream.SLICE); written < end; written++) {
      writeRow(out, rows.get(written));
    }
    if (written < count) {
      return false;
    }
    count = 0;
    written = 0;
    return true;
  }

  /// The connection has closed, possibly within a frame.
  void discard() {
    rows.forEach(Row::releaseFile);
  }

  private static void writeRow(Connection out, Row row) {
    row.writeHeader(out.reserve(Row.HEADER_BYTES));
    out.commit();
    DiskFile file = row.file;
    if (file != null) {
      row.file = null;
      out.write(file, row.position, row.length, row.recent && !file.isIdle());
    }
  }

  /// Writes a response without a frame.
  public static void writeError(Connection out, int correlationId, Errors error) {
    ByteBuffer response = out.reserve(Integer.BYTES + RESPONSE_BYTES).putInt(RESPONSE_BYTES);
    writeResponse(response, correlationId, error, 0);
    out.commit();
  }

  private static void writeResponse(
      ByteBuffer out, int correlationId, Errors error, int taggedFields) {
    int throttleTimeMs = 0;
    out.putInt(correlationId).put((byte) 0).putInt(throttleTimeMs).putShort(error.code());
    out.putInt(FetchMetadata.INVALID_SESSION_ID).put(NO_TOPICS).put((byte) taggedFields);
  }
}
