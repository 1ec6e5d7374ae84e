package io.millrace.toolkit.input;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/// The encoding that the first bytes of a text tell: its byte order mark, or zeros where UTF-16 has
/// them for Latin letters.
public enum TextEncoding {
  UTF_8(StandardCharsets.UTF_8, 0xEF, 0xBB, 0xBF),
  // Before UTF-16, whose mark is the beginning of this one.
  UTF_32LE(Charset.forName("UTF-32LE"), 0xFF, 0xFE, 0, 0),
  UTF_32BE(Charset.forName("UTF-32BE"), 0, 0, 0xFE, 0xFF),
  UTF_16LE(StandardCharsets.UTF_16LE, 0xFF, 0xFE),
  UTF_16BE(StandardCharsets.UTF_16BE, 0xFE, 0xFF);

  /// As many first bytes as [#of] wants to see.
  public static final int HEAD_BYTES = 4;

  private final Charset charset;
  private final int[] mark;

  TextEncoding(Charset charset, int... mark) {
    this.charset = charset;
    this.mark = mark;
  }

  public Charset charset() {
    return charset;
  }

  /// What the first `length` bytes of a text say of the rest; empty where they say nothing.
  public static Optional<Told> of(byte[] head, int length) {
    for (TextEncoding encoding : values()) {
      if (encoding.marks(head, length)) {
        return Optional.of(new Told(encoding, encoding.mark.length));
      }
    }
    if (length >= HEAD_BYTES) {
      if (head[0] != 0 && head[1] == 0 && head[2] != 0 && head[3] == 0) {
        return Optional.of(new Told(UTF_16LE, 0));
      }
      if (head[0] == 0 && head[1] != 0 && head[2] == 0 && head[3] != 0) {
        return Optional.of(new Told(UTF_16BE, 0));
      }
    }
    return Optional.empty();
  }

  private boolean marks(byte[] head, int length) {
    if (length < mark.length) {
      return false;
    }
    for (int i = 0; i < mark.length; i++) {
      if ((head[i] & 0xFF) != mark[i]) {
        return false;
      }
    }
    return true;
  }

  /// @param markBytes how many bytes of mark stand before the text
  public record Told(TextEncoding encoding, int markBytes) {}
}
