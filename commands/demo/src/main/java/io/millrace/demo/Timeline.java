package io.millrace.demo;

import io.millrace.admin.plot.TimePlot;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// How many orders were acknowledged when, how long the slowest of them took, and what was done to
/// the nodes meanwhile. Any thread; times in nanoseconds of one clock.
public final class Timeline {
  private static final long STEP_NS = TimeUnit.MILLISECONDS.toNanos(250);
  private static final double STEP_SECONDS = 0.25;

  /// Two hours; what comes later is left out.
  private static final int MOST_STEPS = 28_800;

  private final long startNs;
  private final List<TimePlot.Mark> marks = new ArrayList<>();
  private long[] acknowledged = new long[256];
  private long[] slowestNs = new long[256];
  private int steps;

  public Timeline(long startNs) {
    this.startNs = startNs;
  }

  public synchronized void onAck(long sentNs, long nowNs) {
    int step = (int) Math.min(MOST_STEPS, Math.max(0, nowNs - startNs) / STEP_NS);
    if (step == MOST_STEPS) {
      return;
    }
    if (step >= acknowledged.length) {
      int length = Math.max(step + 1, 2 * acknowledged.length);
      acknowledged = Arrays.copyOf(acknowledged, length);
      slowestNs = Arrays.copyOf(slowestNs, length);
    }
    steps = Math.max(steps, step + 1);
    acknowledged[step]++;
    slowestNs[step] = Math.max(slowestNs[step], nowNs - sentNs);
  }

  /// Something was done to a node.
  public synchronized void mark(String text, long nowNs) {
    marks.add(new TimePlot.Mark((nowNs - startNs) / 1e9, text));
  }

  public synchronized List<TimePlot.Mark> marks() {
    return List.copyOf(marks);
  }

  /// Orders acknowledged a second. The last step is not over, and left out.
  public synchronized TimePlot throughput() {
    double[] values = new double[Math.max(0, steps - 1)];
    Arrays.setAll(values, step -> acknowledged[step] / STEP_SECONDS);
    return new TimePlot("Orders a second", "per s", false, STEP_SECONDS, values, marks());
  }

  /// Milliseconds from sending to the acknowledgement; nothing where none came.
  public synchronized TimePlot latency() {
    double[] values = new double[Math.max(0, steps - 1)];
    Arrays.setAll(values, step -> acknowledged[step] == 0 ? Double.NaN : slowestNs[step] / 1e6);
    return new TimePlot("Milliseconds", "ms", true, STEP_SECONDS, values, marks());
  }
}
