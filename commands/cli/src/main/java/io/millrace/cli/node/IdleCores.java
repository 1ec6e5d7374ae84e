package io.millrace.cli.node;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.function.DoubleSupplier;

/// The idle cores of the container or else the machine, as a moving average that starts at 0. Each
/// call adds the time since the previous one, so one quiet moment does not count as spare capacity.
final class IdleCores implements DoubleSupplier {
  private static final double SAMPLE_WEIGHT = 0.25;

  private final DoubleSupplier sample;
  private boolean hasSampled;
  private double average;

  IdleCores() {
    this(IdleCores::sinceLastCall);
  }

  IdleCores(DoubleSupplier sample) {
    this.sample = sample;
  }

  @Override
  public double getAsDouble() {
    double idle = sample.getAsDouble();
    // The JVM's first sample covers no time, and shows a saturated machine as idle.
    if (hasSampled) {
      average += SAMPLE_WEIGHT * (idle - average);
    }
    hasSampled = true;
    return average;
  }

  /// 0 if the load is unknown.
  private static double sinceLastCall() {
    var system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    double load = system.getCpuLoad();
    return load < 0 ? 0 : (1 - load) * system.getAvailableProcessors();
  }
}
