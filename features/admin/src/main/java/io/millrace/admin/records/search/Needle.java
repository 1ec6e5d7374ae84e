package io.millrace.admin.records.search;

import io.millrace.admin.records.value.Content;
import io.millrace.admin.records.value.Form;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/// Some text that is looked for in others, in capitals or not.
final class Needle {

  private final String text;
  private final byte[] lower;
  private final boolean ascii;

  Needle(String text) {
    this.text = text.toLowerCase(Locale.ROOT);
    this.lower = this.text.getBytes(StandardCharsets.UTF_8);
    this.ascii = lower.length == this.text.length();
  }

  /// Whether a part of a record has it.
  boolean isIn(Content content) {
    byte[] bytes = content.bytes();
    if (bytes == null) {
      return false;
    }
    boolean readable = content.form() != Form.AVRO && content.form() != Form.PROTOBUF;
    if (readable) {
      if (ascii) {
        return isIn(bytes);
      }
      String all = new String(bytes, StandardCharsets.UTF_8);
      // Some writers of JSON escape all that is not ASCII.
      if (content.json() == null || !all.contains("\\u")) {
        return isIn(all);
      }
    }
    String shown = content.text();
    return shown != null && isIn(shown);
  }

  boolean isIn(String other) {
    return other.toLowerCase(Locale.ROOT).contains(text);
  }

  private boolean isIn(byte[] bytes) {
    int last = bytes.length - lower.length;
    if (lower.length == 0) {
      return true;
    }
    byte first = lower[0];
    byte capital = (byte) (first >= 'a' && first <= 'z' ? first - 32 : first);
    for (int at = 0; at <= last; at++) {
      if ((bytes[at] == first || bytes[at] == capital) && isAt(bytes, at)) {
        return true;
      }
    }
    return false;
  }

  private boolean isAt(byte[] bytes, int at) {
    for (int i = 1; i < lower.length; i++) {
      byte each = bytes[at + i];
      if (each != lower[i] && (each < 'A' || each > 'Z' || each + 32 != lower[i])) {
        return false;
      }
    }
    return true;
  }
}
