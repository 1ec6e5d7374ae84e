package io.millrace.tiering.store.transfer;

import io.millrace.runtime.ThreadBuffer;
import java.io.IOException;
import java.nio.ByteBuffer;

/// Passes a range of a file on in writes that end at multiples of 128 KiB.
///
/// The page cache takes such a write in one step, and any other in several. On ext4 that costs half
/// as much CPU again.
///
/// One thread gives the whole range in order. Another one may begin it anew meanwhile.
///
/// @param from where the range begins in the file
/// @param to where it ends
public record AlignedWrites(Transfer file, long from, long to) implements Transfer {

  public static final int BYTES = 128 << 10;

  private static final ThreadBuffer GATHERED = ThreadBuffer.onHeap(BYTES);

  @Override
  public void at(ByteBuffer content, long position) throws IOException {
    for (long next = position; content.hasRemaining(); ) {
      long base = next - next % BYTES;
      ByteBuffer gathered = GATHERED.take().position((int) (next - base));
      int length = Math.min(content.remaining(), gathered.remaining());
      content.get(gathered.array(), gathered.position(), length);
      next += length;
      if (next == base + BYTES || next == to) {
        long begin = Math.max(from, base);
        file.at(gathered.limit((int) (next - base)).position((int) (begin - base)), begin);
      }
    }
  }
}
