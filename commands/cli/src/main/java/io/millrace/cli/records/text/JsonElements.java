package io.millrace.cli.records.text;

import io.millrace.toolkit.input.DoubtfulInput;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The elements of one big JSON array, or values that follow each other, read as a stream. Only
/// brackets and strings are looked at; what an element means is the reader's business.
final class JsonElements {
  private static final String TORN = "one array of values, or one value after the other";

  private final InputStream in;
  private final boolean array;
  private final ByteArrayOutputStream element = new ByteArrayOutputStream(512);
  private boolean opened;
  private boolean ended;
  private long line = 1;
  private long start = 1;
  private int depth;

  /// @param array whether the values are the elements of one array
  JsonElements(InputStream in, boolean array) {
    this.in = in;
    this.array = array;
  }

  /// The next element without the white space around it; null at the end.
  byte @Nullable [] next() throws IOException {
    if (array && !opened) {
      opened = true;
      skipBlanks();
    }
    if (ended) {
      return null;
    }
    element.reset();
    depth = 0;
    int at = skipBlanks();
    start = line;
    if (array ? at == ']' : at < 0) {
      return end();
    }
    while (!isEnd(at)) {
      if (at < 0) {
        throw DoubtfulInput.from(start, "the JSON value that starts here is incomplete", TORN);
      }
      element.write(at);
      if (at == '"') {
        copyString();
      }
      depth += at == '{' || at == '[' ? 1 : at == '}' || at == ']' ? -1 : 0;
      if (!array && depth == 0 && (at == '}' || at == ']')) {
        return element.toByteArray();
      }
      at = read();
    }
    if (at == ']') {
      end();
    }
    return trimmed();
  }

  /// Where the last element began.
  long line() {
    return start;
  }

  private boolean isEnd(int at) {
    return depth == 0 && (array ? at == ',' || at == ']' : at < 0 || isBlank(at));
  }

  private byte @Nullable [] end() throws IOException {
    ended = true;
    if (array && skipBlanks() >= 0) {
      throw DoubtfulInput.from(line, "unexpected text after the JSON array", TORN);
    }
    return null;
  }

  /// Copies up to the closing quotation mark.
  private void copyString() throws IOException {
    for (int at = read(); at != '"'; at = read()) {
      if (at < 0) {
        throw DoubtfulInput.from(start, "unterminated string in this JSON value", TORN);
      }
      element.write(at);
      if (at == '\\') {
        element.write(read());
      }
    }
    element.write('"');
  }

  private byte[] trimmed() {
    byte[] bytes = element.toByteArray();
    int end = bytes.length;
    while (end > 0 && isBlank(bytes[end - 1])) {
      end--;
    }
    return end == bytes.length ? bytes : Arrays.copyOf(bytes, end);
  }

  private int skipBlanks() throws IOException {
    int at = read();
    while (isBlank(at)) {
      at = read();
    }
    return at;
  }

  private int read() throws IOException {
    int at = in.read();
    line += at == '\n' ? 1 : 0;
    return at;
  }

  private static boolean isBlank(int at) {
    return at == ' ' || at == '\n' || at == '\r' || at == '\t';
  }
}
