package io.millrace.admin.plot;

import java.util.Locale;

/// How much better one of two is, as a bar from the middle: to the right where it is better. The
/// end stands for ten times and more.
public final class Balance {
  private static final int WIDTH = 120;
  private static final int HEIGHT = 12;

  private Balance() {}

  /// The picture.
  ///
  /// @param times how many times better; below 1 it is worse
  public static Html of(double times) {
    double length = WIDTH / 2.0 * Math.clamp(Math.log10(times), -1, 1);
    String bar =
        String.format(
            Locale.ROOT,
            "rect class=\"%s\" x=\"%.1f\" y=\"1\" width=\"%.1f\" height=\"10\"",
            length < 0 ? "worse" : "good",
            WIDTH / 2.0 + Math.min(0, length),
            Math.abs(length));
    String middle =
        "line class=\"axis\" x1=\"%d\" y1=\"0\" x2=\"%d\" y2=\"%d\""
            .formatted(WIDTH / 2, WIDTH / 2, HEIGHT);
    String open =
        "svg role=\"img\" width=\"%d\" height=\"%d\" aria-label=\"%s\""
            .formatted(WIDTH, HEIGHT, String.format(Locale.ROOT, "%.2f times as good", times));
    return Html.element(open, Html.element(middle), Html.element(bar));
  }
}
