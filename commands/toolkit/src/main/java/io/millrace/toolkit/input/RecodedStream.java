package io.millrace.toolkit.input;

import io.millrace.toolkit.CommandFailure;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// Text of another encoding as UTF-8. A byte that the encoding does not know ends the command.
final class RecodedStream extends ChunkStream {
  private static final int CHARS = 8192;
  private static final char BYTE_ORDER_MARK = '\uFEFF';

  private final Charset from;
  private final InputStreamReader reader;
  // One place more: half of a surrogate pair may wait there for its other half.
  private final char[] chars = new char[CHARS + 1];
  private int waiting;
  private long lines = 1;
  private boolean begun;

  RecodedStream(InputStream in, Charset from) {
    this.from = from;
    this.reader = new InputStreamReader(in, from.newDecoder());
  }

  @Override
  protected byte @Nullable [] next() throws IOException {
    int count = readChars();
    if (count < 0) {
      return null;
    }
    int end = waiting + count;
    int start = !begun && end > 0 && chars[0] == BYTE_ORDER_MARK ? 1 : 0;
    begun |= end > 0;
    waiting = end > start && Character.isHighSurrogate(chars[end - 1]) ? 1 : 0;
    byte[] bytes = new String(chars, start, end - start - waiting).getBytes(StandardCharsets.UTF_8);
    chars[0] = end > 0 ? chars[end - 1] : 0;
    for (byte each : bytes) {
      lines += each == '\n' ? 1 : 0;
    }
    return bytes;
  }

  private int readChars() throws IOException {
    try {
      return reader.read(chars, waiting, CHARS);
    } catch (CharacterCodingException e) {
      throw CommandFailure.usage(
          "the input is not valid " + from + " (near line " + lines + ")",
          "name its encoding: --encoding NAME; or send its bytes as they are: --encoding binary");
    }
  }

  @Override
  public int available() throws IOException {
    return left() == 0 && reader.ready() ? 1 : left();
  }

  @Override
  public void close() throws IOException {
    reader.close();
  }
}
