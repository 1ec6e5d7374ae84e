package io.millrace.network.request.wire;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// Remembers the client id of a connection, which is the same in every request: no string is made
/// for the second and later ones.
public final class ClientIds {

  private ByteBuffer lastBytes = ByteBuffer.allocate(0);
  private String last = "";

  public @Nullable String read(WireReader reader) {
    int n = reader.length(false, 2);
    if (n < 0) {
      return null;
    }
    int at = reader.position();
    reader.skip(n);
    if (!matches(reader.bytes(), at, n)) {
      byte[] copy = new byte[n];
      reader.bytes().get(at, copy);
      lastBytes = ByteBuffer.wrap(copy);
      last = new String(copy, StandardCharsets.UTF_8);
    }
    return last;
  }

  /// Compares eight bytes at a time. The last word overlaps the one before it.
  private boolean matches(ByteBuffer bytes, int at, int n) {
    boolean same = n == lastBytes.capacity();
    if (n < Long.BYTES) {
      for (int i = 0; same && i < n; i++) {
        same = bytes.get(at + i) == lastBytes.get(i);
      }
      return same;
    }
    int lastWord = n - Long.BYTES;
    for (int i = 0; same && i < lastWord; i += Long.BYTES) {
      same = bytes.getLong(at + i) == lastBytes.getLong(i);
    }
    return same && bytes.getLong(at + lastWord) == lastBytes.getLong(lastWord);
  }
}
