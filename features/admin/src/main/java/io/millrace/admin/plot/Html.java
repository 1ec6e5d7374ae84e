package io.millrace.admin.plot;

import java.util.List;

/// A piece of a page.
public final class Html {
  /// Nothing.
  public static final Html EMPTY = new Html("");

  private final String source;

  private Html(String source) {
    this.source = source;
  }

  /// Text that stays text, whatever is in it.
  public static Html text(String text) {
    var escaped = new StringBuilder(text.length() + 16);
    for (int i = 0; i < text.length(); i++) {
      char each = text.charAt(i);
      switch (each) {
        case '&' -> escaped.append("&amp;");
        case '<' -> escaped.append("&lt;");
        case '>' -> escaped.append("&gt;");
        case '"' -> escaped.append("&quot;");
        case '\'' -> escaped.append("&#39;");
        case '\n', '\t' -> escaped.append(each);
        // No page may have control characters.
        default -> escaped.append(Character.isISOControl(each) ? '\ufffd' : each);
      }
    }
    return new Html(escaped.toString());
  }

  /// An element.
  ///
  /// @param open the tag and its attributes, as the source has them: `td class="n"`
  static Html element(String open, Html... content) {
    int blank = open.indexOf(' ');
    String tag = blank < 0 ? open : open.substring(0, blank);
    return new Html("<" + open + ">" + of(List.of(content)).source + "</" + tag + ">");
  }

  /// One after the other.
  public static Html of(List<Html> pieces) {
    var all = new StringBuilder();
    pieces.forEach(piece -> all.append(piece.source));
    return new Html(all.toString());
  }

  @Override
  public String toString() {
    return source;
  }
}
