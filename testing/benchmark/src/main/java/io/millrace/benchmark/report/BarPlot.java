package io.millrace.benchmark.report;

import io.millrace.admin.plot.Html;
import java.util.List;

/// Groups of horizontal bars as an SVG file. Each group has its own linear scale, from zero.
final class BarPlot {
  private static final List<String> COLORS = List.of("#0969da", "#d4761a", "#8c959f", "#57606a");
  private static final int WIDTH = 820;
  private static final int BARS_X = 290;
  private static final int LONGEST_BAR = 370;
  private static final int LINE = 16;

  private final StringBuilder elements = new StringBuilder();
  private int height = LINE;

  record Bar(String label, double value) {}

  void addGroup(String title, String subtitle, List<Bar> bars) {
    text(LINE, height, "bold", title);
    text(LINE, height + LINE, "normal", subtitle);
    double largest = bars.stream().mapToDouble(Bar::value).max().orElse(0);
    for (int i = 0; i < bars.size(); i++) {
      int y = height + i * LINE;
      long length = largest == 0 ? 0 : Math.round(LONGEST_BAR * bars.get(i).value / largest);
      elements.append(
          "<rect x='%s' y='%s' width='%s' height='13' fill='%s'/>\n"
              .formatted(BARS_X, y, length, COLORS.get(i)));
      text(BARS_X + length + LINE / 2, y, "normal", bars.get(i).label);
    }
    height += LINE * (Math.max(2, bars.size()) + 1);
  }

  private void text(long x, int top, String weight, String text) {
    elements.append(
        "<text x='%s' y='%s' dy='11' font-weight='%s'>%s</text>\n"
            .formatted(x, top, weight, Html.text(text)));
  }

  String svg() {
    return """
    <svg xmlns='http://www.w3.org/2000/svg' width='%1$s' height='%2$s' viewBox='0 0 %1$s %2$s' \
    font-family='sans-serif' font-size='12'>
    <rect width='%1$s' height='%2$s' fill='white'/>
    %3$s</svg>
    """
        .formatted(WIDTH, height, elements);
  }
}
