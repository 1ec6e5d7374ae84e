package io.millrace.console.figures;

import io.millrace.admin.report.TrafficReport.Counts;

/// Records and bytes that clients write in a second, and bytes that they read.
public record Rates(double records, double in, double out) {

  static final Rates NONE = new Rates(0, 0, 0);

  static Rates between(Counts before, Counts now, long ms) {
    if (now.equals(before)) {
      return NONE;
    }
    double seconds = ms / 1e3;
    return new Rates(
        Math.max(0, now.records() - before.records()) / seconds,
        Math.max(0, now.in() - before.in()) / seconds,
        Math.max(0, now.out() - before.out()) / seconds);
  }
}
