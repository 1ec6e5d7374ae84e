package io.millrace.admin.records.value;

/// Shortens text.
final class Cut {

  private Cut() {}

  /// The first characters, without half of a pair at the end.
  static String at(CharSequence text, int most) {
    int end = Math.min(text.length(), most);
    if (end > 0 && end < text.length() && Character.isHighSurrogate(text.charAt(end - 1))) {
      end--;
    }
    return text.subSequence(0, end).toString();
  }
}
