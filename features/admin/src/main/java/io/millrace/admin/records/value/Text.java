package io.millrace.admin.records.value;

/// Tells text from other bytes.
public final class Text {

  /// So much of a value tells whether it is text.
  private static final int LOOKED_AT = 4_096;

  private Text() {}

  /// Whether these are UTF-8 with few control characters. A small number in 8 bytes is not text.
  public static boolean isText(byte[] bytes) {
    int end = Math.min(bytes.length, LOOKED_AT);
    int controls = 0;
    for (int at = 0; at < end; ) {
      int length = Utf8.length(bytes, at, bytes.length);
      byte first = bytes[at];
      if (length == 0 || first == 0) {
        return false;
      }
      if ((first > 0 && first < ' ' && first != '\n' && first != '\r' && first != '\t')
          || first == 0x7f) {
        controls++;
      }
      at += length;
    }
    return controls * 8 <= end;
  }
}
