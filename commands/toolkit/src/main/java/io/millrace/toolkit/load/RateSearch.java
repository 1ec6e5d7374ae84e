package io.millrace.toolkit.load;

import io.millrace.admin.text.Counts;
import org.jspecify.annotations.Nullable;

/// Finds the highest rate whose p99 is below a target, to about 10 %.
///
/// Short steps double or halve the rate, and then bisect. They can miss a broker's periodic work,
/// so a rate counts only when a long step confirms it. Otherwise lower rates get long steps.
///
/// @param minRate the search gives up below it
public record RateSearch(double targetMs, double minRate, double maxRate) {
  private static final double RESOLUTION = 1.1;
  private static final double SMALL_DECREASE = 0.8;
  private static final int SMALL_DECREASES = 2;

  /// Runs one step.
  @FunctionalInterface
  public interface Probe {
    Step at(double rate, boolean isLong);
  }

  /// The outcome of a search.
  ///
  /// @param best the confirmed step; null if no rate has met the target
  /// @param limit the last step that has missed the target; null if the highest rate has met it
  public record Result(double targetMs, @Nullable Step best, @Nullable Step limit) {
    /// 0 if no rate has met the target.
    public double rate() {
      return best == null ? 0 : best.rate();
    }

    /// If so, the cluster may sustain more.
    public boolean isLimitedByGenerator() {
      return limit != null && limit.isLimitedByGenerator();
    }

    public String description() {
      String target = "a p99 below " + Counts.plain(targetMs) + " ms";
      String found =
          best == null
              ? "no rate has " + target
              : "the highest rate with %s is %s records/s"
                  .formatted(target, Counts.grouped(Math.round(best.rate())));
      if (limit == null) {
        return found + ", which is the highest that was allowed";
      }
      return isLimitedByGenerator() ? found + "; the generator was the bottleneck" : found;
    }
  }

  public Result run(double firstRate, Probe probe) {
    double passed = 0;
    Step limit = null;
    for (double rate = Math.clamp(firstRate, minRate, maxRate); rate > 0; ) {
      Step step = shortStep(rate, probe);
      if (step.meets(targetMs)) {
        passed = rate;
      } else {
        limit = step;
      }
      rate = nextRate(passed, limit);
    }
    double rate = passed;
    for (int failures = 0; rate > 0; failures++) {
      Step step = probe.at(rate, true);
      if (step.meets(targetMs)) {
        return new Result(targetMs, step, limit);
      }
      limit = step;
      rate = lower(rate, failures < SMALL_DECREASES ? SMALL_DECREASE : 0.5);
    }
    return new Result(targetMs, null, limit);
  }

  /// One pause can spoil the p99 of a short step, so it is repeated unless the median was late too.
  private Step shortStep(double rate, Probe probe) {
    Step step = probe.at(rate, false);
    return step.meets(targetMs) || step.p50Ms() >= targetMs ? step : probe.at(rate, false);
  }

  /// 0 when the short steps are finished.
  private double nextRate(double passed, @Nullable Step limit) {
    if (limit == null) {
      return passed < maxRate ? Math.min(maxRate, 2 * passed) : 0;
    }
    if (passed == 0) {
      return lower(limit.rate(), 0.5);
    }
    double middle = Math.rint(Math.sqrt(passed * limit.rate()));
    return limit.rate() > RESOLUTION * passed && middle > passed && middle < limit.rate()
        ? middle
        : 0;
  }

  private double lower(double rate, double factor) {
    return rate > minRate ? Math.max(minRate, Math.floor(factor * rate)) : 0;
  }
}
