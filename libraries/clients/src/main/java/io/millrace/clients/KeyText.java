package io.millrace.clients;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/// Keys in settings and files: their text in UTF-8, with `%XX` for any byte. `millrace topic hot`
/// writes them so.
final class KeyText {
  private KeyText() {}

  /// The key's bytes, for maps.
  ///
  /// @throws IllegalArgumentException where a `%` is not followed by two hex digits
  static ByteBuffer bytes(String text) {
    byte[] written = text.getBytes(StandardCharsets.UTF_8);
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(written.length);
    for (int i = 0; i < written.length; i++) {
      if (written[i] != '%') {
        bytes.write(written[i]);
        continue;
      }
      int high = i + 2 < written.length ? Character.digit(written[i + 1], 16) : -1;
      int low = high < 0 ? -1 : Character.digit(written[i + 2], 16);
      if (low < 0) {
        throw new IllegalArgumentException("a % without two hex digits in the key " + text);
      }
      bytes.write(high << 4 | low);
      i += 2;
    }
    return ByteBuffer.wrap(bytes.toByteArray());
  }
}
