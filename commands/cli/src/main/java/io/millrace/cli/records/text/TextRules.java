package io.millrace.cli.records.text;

import io.millrace.toolkit.input.DoubtfulInput;
import io.millrace.toolkit.input.TextInput;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// How the user wants lines to be taken.
///
/// @param text whether lines must be text in UTF-8; false sends their bytes as they are
/// @param keyOptional whether a record may lack the key that the options ask for
/// @param nullText what stands for null in place of a key or value; null where nothing does
public record TextRules(boolean text, boolean keyOptional, byte @Nullable [] nullText) {
  private static final String OTHER_ENCODING =
      "name its encoding, such as --encoding windows-1252; --encoding binary sends the bytes as"
          + " they are";

  /// Refuses a line that was hardly meant as it would be read.
  void check(Lines lines, byte[] line) {
    if (!text) {
      return;
    }
    requireUtf8(lines.number(), line);
    if (lines.isOldMac(line)) {
      throw DoubtfulInput.from(
          1,
          "lines end with CR alone, as on old Macs",
          "convert them: tr '\\r' '\\n'; --encoding binary sends all of it as one record");
    }
  }

  /// Refuses text that is no UTF-8.
  static void requireUtf8(long line, byte[] bytes) {
    if (TextInput.firstNotUtf8(bytes) >= 0) {
      throw DoubtfulInput.at(
          line, "not UTF-8: \"" + TextInput.quoted(bytes, 0) + "\"", OTHER_ENCODING);
    }
  }

  /// The bytes, or null if they stand for it.
  byte @Nullable [] nullable(byte[] bytes) {
    return nullText != null && Arrays.equals(bytes, nullText) ? null : bytes;
  }
}
