package io.millrace.benchmark.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Ratios of the first broker to the second that were reached once. Both run on the same machine at
/// the same time, so a ratio shows a regression where a figure would show the machine's mood.
public final class KnownRatios {
  private static final double TOLERANCE = 1.1;

  private record Known(String row, Metric metric, double ratio) {}

  private final List<Known> known;

  private KnownRatios(List<Known> known) {
    this.known = known;
  }

  /// @param lines each a row, a metric as `--json` names it, and a ratio; `#` begins a comment
  /// @throws IllegalArgumentException where a line is not that, or none is
  public static KnownRatios of(List<String> lines) {
    List<Known> known =
        lines.stream()
            .map(line -> line.replaceFirst("#.*", "").strip())
            .filter(line -> !line.isEmpty())
            .map(KnownRatios::parse)
            .toList();
    if (known.isEmpty()) {
      throw new IllegalArgumentException("it has no ratio");
    }
    return new KnownRatios(known);
  }

  private static Known parse(String line) {
    String[] words = line.split("\\s+", -1);
    if (words.length == 3 && words[2].matches("\\d+(\\.\\d+)?")) {
      for (Metric metric : Metric.values()) {
        if (metric.name().equalsIgnoreCase(words[1])) {
          return new Known(words[0], metric, Double.parseDouble(words[2]));
        }
      }
    }
    throw new IllegalArgumentException("'" + line + "' is not a row, a metric and a ratio");
  }

  public List<String> rows() {
    return known.stream().map(Known::row).distinct().toList();
  }

  /// A sentence for each ratio that is more than 10 % worse, or was not measured.
  public List<String> regressions(Report report) {
    List<String> found = new ArrayList<>();
    for (Known then : known) {
      double now = ratio(report, then);
      String what = then.row + ", " + then.metric.label() + " " + then.metric.unit();
      if (Double.isNaN(now)) {
        found.add(what + ": no ratio was measured");
      } else if ((then.metric.moreIsBetter() ? then.ratio / now : now / then.ratio) > TOLERANCE) {
        found.add(
            String.format(
                Locale.ROOT, "%s: the ratio is %.2f and was %.2f", what, now, then.ratio));
      }
    }
    return found;
  }

  private static double ratio(Report report, Known of) {
    for (Report.Row row : report.rows()) {
      if (row.name().equals(of.row) && row.logs().size() == 2) {
        return row.logs().getFirst().figure(of.metric).orElse(Double.NaN)
            / row.logs().getLast().figure(of.metric).orElse(Double.NaN);
      }
    }
    return Double.NaN;
  }
}
