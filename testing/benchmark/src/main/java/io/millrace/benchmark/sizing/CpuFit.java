package io.millrace.benchmark.sizing;

import io.millrace.admin.sizing.CpuLoad;
import io.millrace.admin.sizing.CpuTerm;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// The non-negative unit costs with the least squared relative error over some measured loads.
final class CpuFit {
  private static final int SWEEPS = 20_000;

  /// Sending and encrypting keep their costs from the rows `fetch` and `secure-fetch`: in these
  /// loads they are smaller than the noise.
  private static final Set<CpuTerm> FITTED =
      EnumSet.complementOf(EnumSet.of(CpuTerm.GB_SENT, CpuTerm.GB_OF_TLS));

  private final double[] costs =
      Stream.of(CpuTerm.values()).mapToDouble(CpuTerm::cpuSeconds).toArray();
  private final List<Sample> samples;

  /// A load, and the cores that all brokers used for it.
  record Sample(String row, CpuLoad load, double cores) {}

  /// Coordinate descent, which converges because the problem is convex.
  CpuFit(List<Sample> samples) {
    this.samples = samples;
    for (int sweep = 0; sweep < SWEEPS; sweep++) {
      for (CpuTerm term : FITTED) {
        minimize(term);
      }
    }
  }

  private void minimize(CpuTerm term) {
    double slope = 0;
    double curvature = 0;
    for (Sample sample : samples) {
      double weight = sample.load.quantity(term) / sample.cores;
      slope += weight * (cores(sample.load) / sample.cores - 1);
      curvature += weight * weight;
    }
    if (curvature > 0) {
      costs[term.ordinal()] = Math.max(0, cpuSeconds(term) - slope / curvature);
    }
  }

  double cpuSeconds(CpuTerm term) {
    return costs[term.ordinal()];
  }

  double cores(CpuLoad load) {
    return load.cores(this::cpuSeconds);
  }
}
