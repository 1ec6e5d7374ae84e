package io.millrace.admin.plot;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// The upward axis of a plot: from 0, or from a power of ten, to a round number above the values.
final class Scale {
  private static final int STEPS = 4;

  private final boolean logarithmic;
  private final double low;
  private final double high;
  private final double step;

  Scale(double[] values, boolean logarithmic) {
    this.logarithmic = logarithmic;
    double most = Arrays.stream(values).filter(value -> value > 0).max().orElse(1);
    if (logarithmic) {
      double least = Arrays.stream(values).filter(value -> value > 0).min().orElse(1);
      low = Math.floor(Math.log10(least));
      high = Math.max(low + 1, Math.ceil(Math.log10(most)));
      step = 1;
    } else {
      low = 0;
      step = step(most / STEPS);
      high = step * Math.ceil(most / step);
    }
  }

  /// The next of 1, 2, 5, 10, 20 and so on.
  static double step(double least) {
    double power = Math.pow(10, Math.floor(Math.log10(least)));
    for (int times : new int[] {1, 2, 5}) {
      if (times * power >= least) {
        return times * power;
      }
    }
    return 10 * power;
  }

  /// How far up the value lies, 0 to 1.
  double share(double value) {
    double at = logarithmic ? Math.log10(Math.max(value, Math.pow(10, low))) : value;
    return Math.clamp((at - low) / (high - low), 0, 1);
  }

  /// Where the lines are.
  List<Double> ticks() {
    List<Double> ticks = new ArrayList<>();
    for (int i = 0; low + i * step <= high + step / 2; i++) {
      double at = low + i * step;
      ticks.add(logarithmic ? Math.pow(10, at) : at);
    }
    return ticks;
  }
}
