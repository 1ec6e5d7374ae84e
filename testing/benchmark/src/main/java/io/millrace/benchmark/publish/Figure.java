package io.millrace.benchmark.publish;

import io.millrace.benchmark.report.Metric;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Locale;

/// One line of a published table.
///
/// @param isHeadline whether the README has it too
record Figure(Step step, Metric metric, boolean isHeadline) {
  private static final MathContext DIGITS = new MathContext(3);

  static Figure of(Step step, Metric metric) {
    return new Figure(step, metric, false);
  }

  static Figure headline(Step step, Metric metric) {
    return new Figure(step, metric, true);
  }

  /// Three significant digits, which is more than runs agree on.
  static String text(double value) {
    BigDecimal rounded = BigDecimal.valueOf(value).round(DIGITS).stripTrailingZeros();
    String format = "%,." + Math.clamp(rounded.scale(), 0, 3) + "f";
    return String.format(Locale.ROOT, format, rounded);
  }

  /// Without the full rate's lines where all brokers carry it: the common ones then show it.
  boolean appliesTo(RowResult result) {
    return step != Step.FULL || result.rate(step).isPresent();
  }

  String label(RowResult result) {
    if (step == Step.HIGHEST) {
      return "highest rate, 1/s";
    }
    double rate = result.rate(step).orElse(0);
    String at = rate == 0 ? "" : String.format(Locale.ROOT, " at %,.0f/s", rate);
    return metric.label() + at + ", " + metric.unit();
  }
}
