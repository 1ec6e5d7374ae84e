package io.millrace.benchmark.row;

import io.millrace.benchmark.load.Limit;
import io.millrace.benchmark.load.Outcome;
import io.millrace.benchmark.proc.Usage;
import io.millrace.benchmark.report.Measurement;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/// One run on several brokers, which take turns fifty times in the order A, B, B, A.
///
/// A shared machine changes its speed by a fifth within seconds, so whole runs cannot tell two
/// builds apart. Short turns give each the same share of good and bad moments. A broker's CPU also
/// counts during the turns of the others, so work that it puts off is not lost.
public final class ShortTurns {
  static final int TURNS = 50;

  private ShortTurns() {}

  /// @return a measurement for each trial
  public static List<Measurement> run(LoadRow row, List<Trial> trials) throws IOException {
    List<LoadRow.Load> loads = new ArrayList<>();
    try {
      for (Trial trial : trials) {
        loads.add(row.open(trial));
        loads.getLast().warm(trial.scale().warmSeconds());
      }
      List<Supplier<Usage>> meters = new ArrayList<>();
      for (int i = 0; i < trials.size(); i++) {
        meters.add(loads.get(i).meter(trials.get(i)));
      }
      List<Outcome> outcomes = alternate(loads);
      List<Usage> usages = meters.stream().map(Supplier::get).toList();
      List<Measurement> measurements = new ArrayList<>();
      for (int i = 0; i < trials.size(); i++) {
        Outcome outcome = outcomes.get(i);
        measurements.add(loads.get(i).finish(outcome, usages.get(i).within(outcome.seconds())));
      }
      // A run counts for all or for none.
      double foreign = measurements.stream().mapToDouble(Measurement::foreign).max().orElse(0);
      return measurements.stream()
          .map(run -> new Measurement(run.values(), foreign, run.checked(), run.threadCosts()))
          .toList();
    } finally {
      loads.forEach(LoadRow.Load::close);
    }
  }

  /// @return for each load the sum of its turns
  static List<Outcome> alternate(List<? extends LoadRow.Load> loads) {
    List<Outcome> sums = new ArrayList<>();
    loads.forEach(load -> sums.add(load.run(turnOf(load))));
    for (int turn = 1; turn < TURNS; turn++) {
      for (int step = 0; step < loads.size(); step++) {
        int i = turn % 2 == 0 ? step : loads.size() - 1 - step;
        sums.set(i, sums.get(i).plus(loads.get(i).run(turnOf(loads.get(i)))));
      }
    }
    return sums;
  }

  private static Limit turnOf(LoadRow.Load load) {
    Duration time = load.limit().time().dividedBy(TURNS);
    return new Limit(Math.max(1, load.limit().requests() / TURNS), time);
  }
}
