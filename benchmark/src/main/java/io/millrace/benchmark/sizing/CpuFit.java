package io.millrace.benchmark.sizing;

import io.millrace.admin.sizing.CpuLoad;
import io.millrace.admin.sizing.CpuTerm;
import java.util.List;

/// The non-negative unit costs with the least squared relative error over some measured loads.
final class CpuFit {
  private static final int SWEEPS = 20_000;

  private final double[] costs = new double[CpuTerm.values().length];
  private final List<Sample> samples;

  /// A load, and the cores that all brokers used for it.
  record Sample(String row, CpuLoad load, double cores) {}

  /// Coordinate descent, which converges because the problem is convex.
  CpuFit(List<Sample> samples) {
    this.samples = samples;
    for (int sweep = 0; sweep < SWEEPS; sweep++) {
      for (CpuTerm term : CpuTerm.values()) {
        minimize(term);
      }
    }
  }

  private void minimize(CpuTerm term) {
    double slope = 0;
    double curvature = 0;
    for (Sample sample : samples) {
      double weight = sample.load.quantity(term) / sample.cores;
      slope += weight * (sample.load.cores(this::cpuSeconds, 1) / sample.cores - 1);
      curvature += weight * weight;
    }
    if (curvature > 0) {
      costs[term.ordinal()] = Math.max(0, cpuSeconds(term) - slope / curvature);
    }
  }

  double cpuSeconds(CpuTerm term) {
    return costs[term.ordinal()];
  }

  /// The smallest margin at which no fitted load is underestimated.
  double margin() {
    double margin = 1;
    for (Sample sample : samples) {
      double fixed = sample.load.cores(this::cpuSeconds, 0);
      margin =
          Math.max(
              margin, (sample.cores - fixed) / (sample.load.cores(this::cpuSeconds, 1) - fixed));
    }
    return margin;
  }

  double cores(CpuLoad load) {
    return load.cores(this::cpuSeconds, margin());
  }
}
