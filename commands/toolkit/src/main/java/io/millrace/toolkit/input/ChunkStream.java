package io.millrace.toolkit.input;

import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/// A stream whose bytes come in chunks of any size.
public abstract class ChunkStream extends InputStream {
  private byte[] chunk = new byte[0];
  private int at;

  /// The next bytes, which may be none; null at the end. Called when the ones before are read.
  protected abstract byte @Nullable [] next() throws IOException;

  /// Bytes that can be read without asking for more.
  protected final int left() {
    return chunk.length - at;
  }

  @Override
  public int read() throws IOException {
    return fill() ? chunk[at++] & 0xff : -1;
  }

  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    if (length == 0 || !fill()) {
      return length == 0 ? 0 : -1;
    }
    int count = Math.min(length, left());
    System.arraycopy(chunk, at, into, offset, count);
    at += count;
    return count;
  }

  private boolean fill() throws IOException {
    while (left() == 0) {
      byte[] next = next();
      if (next == null) {
        return false;
      }
      chunk = next;
      at = 0;
    }
    return true;
  }
}
