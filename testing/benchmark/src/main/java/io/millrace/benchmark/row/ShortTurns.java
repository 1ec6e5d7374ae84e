package io.millrace.benchmark.row;

import io.millrace.benchmark.load.Limit;
import io.millrace.benchmark.load.Outcome;
import io.millrace.benchmark.proc.Meter;
import io.millrace.benchmark.proc.Usage;
import io.millrace.benchmark.report.Measurement;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/// One run on several brokers, which take turns fifty times in the order A, B, B, A.
///
/// A shared machine changes its speed by a fifth within seconds, so whole runs cannot tell two
/// builds apart. Short turns give each the same share of good and bad moments. A broker's CPU also
/// counts during the turns of the others, so work that it puts off is not lost.
public final class ShortTurns {
  static final int TURNS = 50;

  private ShortTurns() {}

  /// @return a measurement for each trial
  public static List<Measurement> run(List<Load> loads, List<Trial> trials) throws IOException {
    List<Meter> meters =
        IntStream.range(0, loads.size()).mapToObj(i -> loads.get(i).meter(trials.get(i))).toList();
    List<Outcome> outcomes = alternate(loads);
    List<Usage> usages = meters.stream().map(Meter::stop).toList();
    // A run counts for all or for none.
    double foreign = usages.stream().mapToDouble(Usage::foreign).max().orElse(0);
    List<Measurement> measurements = new ArrayList<>();
    for (int i = 0; i < loads.size(); i++) {
      Usage usage = usages.get(i).within(outcomes.get(i).seconds());
      Measurement run = loads.get(i).figures().measure(usage, outcomes.get(i));
      measurements.add(loads.get(i).check().apply(run.withForeign(foreign)));
    }
    return measurements;
  }

  /// @return for each load the sum of its turns
  static List<Outcome> alternate(List<Load> loads) {
    List<Outcome> sums = new ArrayList<>();
    loads.forEach(load -> sums.add(turn(load)));
    for (int turn = 1; turn < TURNS; turn++) {
      for (int step = 0; step < loads.size(); step++) {
        int i = turn % 2 == 0 ? step : loads.size() - 1 - step;
        sums.set(i, sums.get(i).plus(turn(loads.get(i))));
      }
    }
    return sums;
  }

  private static Outcome turn(Load load) {
    Duration time = load.limit().time().dividedBy(TURNS);
    return load.step().apply(new Limit(Math.max(1, load.limit().requests() / TURNS), time));
  }
}
