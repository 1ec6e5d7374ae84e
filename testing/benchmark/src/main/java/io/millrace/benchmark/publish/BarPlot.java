package io.millrace.benchmark.publish;

import io.millrace.admin.plot.Html;
import java.util.List;
import java.util.StringJoiner;

/// Groups of horizontal bars as an SVG file. Each group has its own linear scale, from zero.
/// Latency over time can follow a group, in the colors of its bars.
final class BarPlot {
  private static final List<String> COLORS = List.of("#0969da", "#d4761a", "#8c959f", "#57606a");
  private static final int WIDTH = 820;
  private static final int BARS_X = 290;
  private static final int LONGEST_BAR = 370;
  private static final int LINE = 16;

  private static final int DECADE = 24;
  private static final int DECADES = 4;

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

  /// Draws one value per second, on a logarithmic scale from 1 ms to 10 s. A line may be empty.
  void addLatencies(List<double[]> linesMs) {
    int seconds = linesMs.stream().mapToInt(line -> line.length).max().orElse(0);
    if (seconds == 0) {
      return;
    }
    int bottom = height + DECADES * DECADE;
    text(LINE, height, "normal", "p99 of each second, over " + seconds + " s");
    for (int i = 0; i <= DECADES; i++) {
      int y = bottom - i * DECADE;
      elements.append("<path d='M%s %sh%s' stroke='#d0d7de'/>\n".formatted(BARS_X, y, LONGEST_BAR));
      text(BARS_X + LONGEST_BAR + LINE / 2, y - LINE / 2, "normal", Math.powExact(10, i) + " ms");
    }
    for (int i = 0; i < linesMs.size(); i++) {
      var points = new StringJoiner(" ");
      double[] line = linesMs.get(i);
      for (int second = 0; second < line.length; second++) {
        if (!Double.isNaN(line[second])) {
          long y = bottom - Math.round(DECADE * Math.clamp(Math.log10(line[second]), 0, DECADES));
          points.add((BARS_X + LONGEST_BAR * second / seconds) + "," + y);
        }
      }
      elements.append(
          "<polyline points='%s' fill='none' stroke='%s'/>\n".formatted(points, COLORS.get(i)));
    }
    height = bottom + 2 * LINE;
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
