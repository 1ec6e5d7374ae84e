package io.millrace.toolkit.load;

import io.millrace.admin.plot.TimePlot;
import io.millrace.toolkit.load.client.Tally;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The throughput and latency of each second of a load, for its plots.
public final class Timeline {
  private final Tally current = new Tally();
  private final List<Second> seconds = new ArrayList<>();
  private final List<TimePlot.Mark> marks = new ArrayList<>();
  private long startNanos;

  /// @param p99Ms NaN if no record arrived
  record Second(double acknowledged, double p99Ms) {}

  /// The first mark starts the clock.
  void mark(String text) {
    if (marks.isEmpty()) {
      startNanos = System.nanoTime();
    }
    marks.add(new TimePlot.Mark(elapsedSeconds(), text));
  }

  void add(Tally tally) {
    current.add(tally);
  }

  /// Completes the seconds that have passed.
  void advance() {
    while (seconds.size() + 1 <= elapsedSeconds()) {
      seconds.add(new Second(current.acknowledged(), current.latencyMs(99)));
      current.reset();
    }
  }

  private double elapsedSeconds() {
    return (System.nanoTime() - startNanos) / 1e9;
  }

  Optional<Second> lastSecond() {
    return seconds.isEmpty() ? Optional.empty() : Optional.of(seconds.getLast());
  }

  public TimePlot throughput() {
    double[] values = seconds.stream().mapToDouble(Second::acknowledged).toArray();
    return new TimePlot("acknowledged records per second", "1/s", false, 1, values, marks);
  }

  public TimePlot latency() {
    double[] values = seconds.stream().mapToDouble(Second::p99Ms).toArray();
    return new TimePlot("end-to-end latency, p99 of each second", "ms", true, 1, values, marks);
  }
}
