package io.millrace.replication.frame;

import io.millrace.runtime.DiskFile;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// What one frame carries for one slot. Mutable and reused.
///
/// ```
///  frame   int64 number, int32 microseconds that the leader held the request, rows
///  row     int32 slot, int8 fallback, int64 start offset, int64 end offset, int64 high watermark,
///          int64 log start offset, int32 length, record batches
/// ```
public final class Row {
  static final int FRAME_HEADER_BYTES = Long.BYTES + Integer.BYTES;
  static final int HEADER_BYTES = 2 * Integer.BYTES + 1 + 4 * Long.BYTES;

  public int slot;

  /// Unless `NONE`, the slot has ended and the other fields mean nothing.
  public Fallback fallback = Fallback.NONE;

  /// The follower's log end offset before this row.
  public long startOffset;

  /// The follower's log end offset after this row.
  public long endOffset;

  public long highWatermark;
  public long logStartOffset;

  /// Of the batches: in [#file] on the leader, in the response on the follower.
  public long position;

  /// May include the beginning of a further batch, as in a Fetch response.
  public int length;

  /// Carries one reference. Null without batches, and on the follower.
  @Nullable DiskFile file;

  /// See [io.millrace.runtime.FileSlice#recent].
  boolean recent;

  /// Moves the batches to `into`, and copies the rest. This row then starts at its former end.
  void moveTo(Row into) {
    into.slot = slot;
    into.fallback = fallback;
    into.startOffset = startOffset;
    into.endOffset = endOffset;
    into.highWatermark = highWatermark;
    into.logStartOffset = logStartOffset;
    into.position = position;
    into.length = length;
    into.file = file;
    into.recent = recent;
    startOffset = endOffset;
    length = 0;
    file = null;
  }

  void releaseFile() {
    DiskFile held = file;
    file = null;
    length = 0;
    if (held != null) {
      held.release();
    }
  }

  void writeHeader(ByteBuffer out) {
    out.putInt(slot).put(fallback.code()).putLong(startOffset).putLong(endOffset);
    out.putLong(highWatermark).putLong(logStartOffset).putInt(length);
  }

  void readHeader(ByteBuffer in) {
    slot = in.getInt();
    fallback = Fallback.forCode(in.get());
    startOffset = in.getLong();
    endOffset = in.getLong();
    highWatermark = in.getLong();
    logStartOffset = in.getLong();
    length = in.getInt();
    position = in.position();
  }
}
