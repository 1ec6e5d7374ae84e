package io.millrace.console.figures;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What went in and out during the last hour, as the pages draw it.
///
/// @param from when the first step begins
/// @param in a second; null where it is not known
/// @param unit `bytes` or `records`
public record Flow(
    long from, long stepMs, List<@Nullable Double> in, List<@Nullable Double> out, String unit) {

  /// The sum with another flow of the same hour.
  Flow plus(Flow other) {
    return new Flow(from, stepMs, sum(in, other.in), sum(out, other.out), unit);
  }

  private static List<@Nullable Double> sum(
      List<@Nullable Double> some, List<@Nullable Double> more) {
    List<@Nullable Double> sum = new ArrayList<>(some);
    for (int i = 0; i < sum.size(); i++) {
      Double one = some.get(i);
      Double other = more.get(i);
      if (other != null) {
        sum.set(i, one == null ? other : one + other);
      }
    }
    return sum;
  }
}
