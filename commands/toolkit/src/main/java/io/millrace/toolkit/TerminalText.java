package io.millrace.toolkit;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/// Users' text for a terminal. A terminal obeys control characters: they move the cursor, hide text
/// or type answers. Here they become escapes such as `\x1b`. Line ends and tabs stay.
public final class TerminalText {
  private TerminalText() {}

  /// UTF-8 as text. A byte that is none becomes an escape, too.
  public static String visible(byte[] utf8) {
    CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
    ByteBuffer in = ByteBuffer.wrap(utf8);
    CharBuffer out = CharBuffer.allocate(utf8.length);
    var text = new StringBuilder(utf8.length);
    while (true) {
      CoderResult result = decoder.decode(in, out, true);
      text.append(visible(out.flip().toString()));
      out.clear();
      if (!result.isError()) {
        return text.toString();
      }
      for (int i = 0; i < result.length(); i++) {
        text.append(String.format(Locale.ROOT, "\\x%02x", in.get() & 0xff));
      }
    }
  }

  /// Text without control characters.
  public static String visible(String text) {
    return escaped(text, false);
  }

  /// A name that any client may choose, such as a group's. It stays on one line, and is safe in a
  /// pipe, too: `grep` or `sort` pass it on to a terminal.
  public static String oneLine(String name) {
    return visible(name.replace("\n", "\\n").replace("\t", "\\t"));
  }

  /// A line of JSON that means the same.
  public static String visibleJson(String json) {
    return escaped(json, true);
  }

  private static String escaped(String text, boolean json) {
    if (text.chars().noneMatch(TerminalText::isControl)) {
      return text;
    }
    var escaped = new StringBuilder(text.length() + 16);
    for (int at = 0; at < text.length(); at++) {
      char each = text.charAt(at);
      if (isControl(each)) {
        String form = json || each > 0x7f ? "\\u%04x" : "\\x%02x";
        escaped.append(String.format(Locale.ROOT, form, (int) each));
      } else {
        escaped.append(each);
      }
    }
    return escaped.toString();
  }

  /// The control characters of ASCII and Latin-1, and those that reverse the direction of writing.
  private static boolean isControl(int character) {
    return character < ' ' && character != '\n' && character != '\t'
        || character >= 0x7f && character < 0xa0
        || character >= 0x202a && character <= 0x202e
        || character >= 0x2066 && character <= 0x2069;
  }
}
