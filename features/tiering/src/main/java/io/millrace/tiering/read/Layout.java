package io.millrace.tiering.read;

import io.millrace.tiering.catalog.RemoteSegment;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLongArray;

/// How a remote segment is cut into pieces: at batches that its offset index names.
final class Layout {

  /// Large enough that a request to a store pays, and small enough to arrive within a fetch.
  static final int PIECE_BYTES = 4 << 20;

  private static final int ENTRY_BYTES = 8;

  /// Where each piece begins, and the last one ends.
  private final int[] positions;

  /// For each piece an offset that no piece before it reaches.
  private final AtomicLongArray offsets;

  Layout(RemoteSegment segment, byte[] offsetIndex) {
    ByteBuffer index = ByteBuffer.wrap(offsetIndex);
    int[] starts = new int[segment.size() / PIECE_BYTES + 2];
    long[] firsts = new long[starts.length];
    int pieces = 1;
    while (index.remaining() >= ENTRY_BYTES) {
      long offset = segment.startOffset() + index.getInt();
      int position = index.getInt();
      if (position >= (long) starts[pieces - 1] + PIECE_BYTES && position < segment.size()) {
        starts[pieces] = position;
        firsts[pieces++] = offset;
      }
    }
    starts[pieces] = segment.size();
    positions = Arrays.copyOf(starts, pieces + 1);
    offsets = new AtomicLongArray(Arrays.copyOf(firsts, pieces));
  }

  int pieces() {
    return offsets.length();
  }

  /// An offset that the piece's first batches reach.
  long offset(int piece) {
    return offsets.get(piece);
  }

  int position(int piece) {
    return positions[piece];
  }

  int length(int piece) {
    return positions[piece + 1] - positions[piece];
  }

  /// The first piece that may reach the offset.
  int pieceOf(long offset) {
    int piece = pieces() - 1;
    while (piece > 0 && offsets.get(piece) > offset) {
      piece--;
    }
    return piece;
  }

  /// The index names a batch by its last offset. A piece that was read tells where the next begins.
  void onEnd(int piece, long endOffset) {
    if (piece + 1 < pieces()) {
      offsets.set(piece + 1, endOffset);
    }
  }
}
