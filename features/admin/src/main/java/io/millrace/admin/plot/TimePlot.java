package io.millrace.admin.plot;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// A value over time, with what happened meanwhile.
///
/// @param name what the value is, with its unit
/// @param unit the short label of the vertical axis
/// @param logarithmic whether a step upwards is ten times as much
/// @param stepSeconds the time between two values
/// @param values one a step; `NaN` leaves a gap
/// @param marks what happened, in the order of time; they are numbered from 1
public record TimePlot(
    String name,
    String unit,
    boolean logarithmic,
    double stepSeconds,
    double[] values,
    List<Mark> marks) {
  private static final int WIDTH = 960;
  private static final int HEIGHT = 210;
  private static final int LEFT = 48;
  private static final int RIGHT = 8;
  private static final int TOP = 42;
  private static final int BOTTOM = 20;
  private static final int LABEL = 14;
  private static final int LABEL_ROWS = 3;

  /// Something that happened.
  public record Mark(double second, String text) {}

  /// The picture.
  Html svg() {
    double seconds = Math.max(stepSeconds, values.length * stepSeconds);
    var scale = new Scale(values, logarithmic);
    List<Html> parts = new ArrayList<>();
    for (double tick : scale.ticks()) {
      double y = y(scale, tick);
      parts.add(line("grid", LEFT, y, WIDTH - RIGHT, y));
      parts.add(label("end", LEFT - 6, y + 4, number(tick)));
    }
    parts.add(label("end", LEFT - 6, TOP - LABEL, unit));
    double step = Scale.step(seconds / 10);
    for (double second = 0; second <= seconds; second += step) {
      parts.add(label("middle", x(second, seconds), HEIGHT - 4, number(second) + " s"));
    }
    marks(seconds, parts);
    parts.add(Html.element("path class=\"line\" d=\"" + path(scale, seconds) + "\""));
    String open =
        "svg class=\"plot\" role=\"img\" viewBox=\"0 0 %d %d\" aria-label=\"%s\""
            .formatted(WIDTH, HEIGHT, Html.text(name));
    return Html.element(open, Html.of(parts));
  }

  /// Numbers that would cover each other stand in rows.
  private void marks(double seconds, List<Html> parts) {
    double[] end = new double[LABEL_ROWS];
    for (int i = 0; i < marks.size(); i++) {
      double x = x(Math.min(seconds, marks.get(i).second), seconds);
      int row = 0;
      while (row < LABEL_ROWS - 1 && end[row] > x) {
        row++;
      }
      end[row] = x + LABEL;
      double y = 10 + row * 12.0;
      parts.add(
          Html.element(
              "g",
              Html.element("title", Html.text(marks.get(i).text)),
              line("mark", x, y + 2, x, HEIGHT - BOTTOM),
              Html.element(
                  text("middle", x, y) + " class=\"label\"", Html.text(String.valueOf(i + 1)))));
    }
  }

  private String path(Scale scale, double seconds) {
    var path = new StringBuilder();
    boolean drawing = false;
    for (int i = 0; i < values.length; i++) {
      if (Double.isNaN(values[i])) {
        drawing = false;
        continue;
      }
      double x = x((i + 0.5) * stepSeconds, seconds);
      path.append(
          String.format(Locale.ROOT, "%s%.1f %.1f", drawing ? "L" : "M", x, y(scale, values[i])));
      if (!drawing) {
        // A value that stands alone is a dot.
        path.append("h1");
      }
      drawing = true;
    }
    return path.toString();
  }

  private static double x(double second, double seconds) {
    return LEFT + (WIDTH - LEFT - RIGHT) * second / seconds;
  }

  private static double y(Scale scale, double value) {
    return HEIGHT - BOTTOM - (HEIGHT - TOP - BOTTOM) * scale.share(value);
  }

  private static Html line(String kind, double x1, double y1, double x2, double y2) {
    return Html.element(
        String.format(
            Locale.ROOT,
            "line class=\"%s\" x1=\"%.1f\" y1=\"%.1f\" x2=\"%.1f\" y2=\"%.1f\"",
            kind,
            x1,
            y1,
            x2,
            y2));
  }

  private static Html label(String anchor, double x, double y, String text) {
    return Html.element(text(anchor, x, y), Html.text(text));
  }

  private static String text(String anchor, double x, double y) {
    return String.format(
        Locale.ROOT, "text text-anchor=\"%s\" x=\"%.1f\" y=\"%.1f\"", anchor, x, y);
  }

  private static String number(double value) {
    return value == Math.rint(value)
        ? String.format(Locale.ROOT, "%,.0f", value)
        : String.format(Locale.ROOT, "%.1f", value);
  }
}
