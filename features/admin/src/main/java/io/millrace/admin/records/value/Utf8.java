package io.millrace.admin.records.value;

/// Tells well-formed UTF-8, without a copy.
final class Utf8 {

  private Utf8() {}

  /// Bytes of the character at a place; 0 where there is none. One that the end cuts off counts.
  static int length(byte[] bytes, int at, int end) {
    int first = bytes[at] & 0xff;
    if (first < 0x80) {
      return 1;
    }
    int length =
        first >= 0xc2 && first < 0xe0
            ? 2
            : first >= 0xe0 && first < 0xf0 ? 3 : first >= 0xf0 && first < 0xf5 ? 4 : 0;
    for (int i = 1; i < length && at + i < end; i++) {
      int next = bytes[at + i] & 0xff;
      // The second byte rules out what has a shorter form, surrogates, and what is no Unicode.
      int least = i > 1 ? 0x80 : first == 0xe0 ? 0xa0 : first == 0xf0 ? 0x90 : 0x80;
      int most = i > 1 ? 0xbf : first == 0xed ? 0x9f : first == 0xf4 ? 0x8f : 0xbf;
      if (next < least || next > most) {
        return 0;
      }
    }
    return length;
  }
}
