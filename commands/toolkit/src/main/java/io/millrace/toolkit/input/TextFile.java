package io.millrace.toolkit.input;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/// Small files of text, read whole: configurations, plans.
public final class TextFile {

  private TextFile() {}

  /// The text of `file`, by [#decode].
  public static String read(Path file) throws IOException {
    return decode(Files.readAllBytes(file));
  }

  /// Text in the encoding that its first bytes tell, else in UTF-8, without a byte order mark.
  ///
  /// @throws CharacterCodingException where it is not valid in that encoding
  public static String decode(byte[] bytes) throws CharacterCodingException {
    return TextEncoding.of(bytes, bytes.length)
        .map(told -> new Part(told.markBytes(), told.encoding().charset()))
        .orElse(new Part(0, StandardCharsets.UTF_8))
        .decode(bytes);
  }

  private record Part(int from, Charset charset) {
    String decode(byte[] bytes) throws CharacterCodingException {
      return charset
          .newDecoder()
          .decode(ByteBuffer.wrap(bytes, from, bytes.length - from))
          .toString();
    }
  }
}
