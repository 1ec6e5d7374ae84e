package io.millrace.cli.records.text;

import io.millrace.toolkit.input.DoubtfulInput;
import io.millrace.toolkit.input.TextInput;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/// Each line is a value, or a key, a separator and a value.
///
/// Blank lines at the end of the input are no records: editors leave them there. Elsewhere an empty
/// line is an empty value, unless lines have keys.
public final class TextRecords implements RecordReader {
  private final Lines lines;
  private final TextRules rules;
  private final byte @Nullable [] separator;
  private final Queue<InputRecord> blank = new ArrayDeque<>();
  private @Nullable InputRecord found;
  private boolean begun;

  /// @param separator what ends the key; null where lines have none
  public TextRecords(InputStream in, TextRules rules, byte @Nullable [] separator) {
    this.lines = new Lines(in);
    this.rules = rules;
    this.separator = separator;
  }

  @Override
  public @Nullable InputRecord next() throws IOException {
    while (found == null) {
      byte[] line = lines.next();
      if (line == null) {
        return begun ? null : blank.poll();
      }
      if (!Lines.isBlank(line) || separator != null && indexOf(line, separator) >= 0) {
        begun = true;
        found = record(line);
      } else if (separator == null) {
        blank.add(InputRecord.of(lines.number(), line.length, null, rules.nullable(line)));
      }
    }
    InputRecord next = blank.isEmpty() ? found : blank.remove();
    found = next == found ? null : found;
    return next;
  }

  private InputRecord record(byte[] line) {
    rules.check(lines, line);
    if (separator == null) {
      return InputRecord.of(lines.number(), line.length, null, rules.nullable(line));
    }
    int at = indexOf(line, separator);
    if (at < 0 && !rules.keyOptional()) {
      throw DoubtfulInput.at(
          lines.number(),
          "no key: \""
              + TextInput.quoted(separator, 0)
              + "\" is not in \""
              + TextInput.quoted(line, 0)
              + "\"",
          "check --key-separator; --key-optional writes such lines without a key");
    }
    return at < 0
        ? InputRecord.of(lines.number(), line.length, null, rules.nullable(line))
        : InputRecord.of(
            lines.number(),
            line.length,
            rules.nullable(Arrays.copyOf(line, at)),
            rules.nullable(Arrays.copyOfRange(line, at + separator.length, line.length)));
  }

  private static int indexOf(byte[] line, byte[] mark) {
    for (int at = 0; at + mark.length <= line.length; at++) {
      if (Arrays.equals(line, at, at + mark.length, mark, 0, mark.length)) {
        return at;
      }
    }
    return -1;
  }
}
