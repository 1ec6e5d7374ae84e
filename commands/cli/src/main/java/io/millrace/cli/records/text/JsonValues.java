package io.millrace.cli.records.text;

import io.millrace.toolkit.input.DoubtfulInput;
import io.millrace.toolkit.input.TextInput;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import org.jspecify.annotations.Nullable;

/// The JSON values of an input, each as the very bytes of the source: one a line, the elements of
/// one array, or values that go over several lines, one after the other.
///
/// Where the first line is a whole value, every line must be one. A damaged line is then told by
/// its number, and the next one can be read.
final class JsonValues {
  private final @Nullable Lines lines;
  private final @Nullable JsonElements elements;
  private long line;

  JsonValues(InputStream source) throws IOException {
    var in = new BufferedInputStream(source, 1 << 16);
    var start = new ByteArrayOutputStream(1 << 10);
    int at = in.read();
    while (at == ' ' || at == '\t' || at == '\r' || at == '\n') {
      start.write(at);
      at = in.read();
    }
    int first = at;
    int blank = start.size();
    while (at >= 0 && at != '\n' && first != '[') {
      start.write(at);
      at = in.read();
    }
    if (at >= 0) {
      start.write(at);
    }
    byte[] read = start.toByteArray();
    var all = new SequenceInputStream(new ByteArrayInputStream(read), in);
    boolean byLine = first != '[' && (first < 0 || !isBeginning(read, blank));
    lines = byLine ? new Lines(all) : null;
    elements = byLine ? null : new JsonElements(all, first == '[');
  }

  /// Whether this is the beginning of a value that goes on in the next line.
  private static boolean isBeginning(byte[] bytes, int from) throws IOException {
    var element =
        new JsonElements(new ByteArrayInputStream(bytes, from, bytes.length - from), false);
    try {
      element.next();
      return false;
    } catch (DoubtfulInput _) {
      return bytes[from] == '{';
    }
  }

  /// The next value, not yet checked; null at the end.
  byte @Nullable [] next() throws IOException {
    if (elements != null) {
      byte[] element = elements.next();
      line = elements.line();
      return element;
    }
    while (lines != null) {
      byte[] next = lines.next();
      line = lines.number();
      if (next == null || !Lines.isBlank(next)) {
        return next;
      }
    }
    return null;
  }

  /// Where the last value began.
  long line() {
    return line;
  }

  /// The failure for a value that is no JSON.
  DoubtfulInput damaged(byte[] value, String why) {
    String message = "no JSON: \"" + TextInput.quoted(value, 0) + "\"" + why;
    return DoubtfulInput.at(line, message, "one value a line, or one array of values");
  }
}
