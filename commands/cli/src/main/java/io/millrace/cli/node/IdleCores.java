package io.millrace.cli.node;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;

/// The idle cores of the container or else the machine, as a moving average that starts at 0. Each
/// call adds the time since the previous one, so one quiet moment does not count as spare capacity.
final class IdleCores implements DoubleSupplier {
  private static final double SAMPLE_WEIGHT = 0.25;

  /// A sample that covers too little time shows a saturated machine as idle.
  private static final long MIN_SAMPLE_NANOS = 200_000_000;

  private final DoubleSupplier sample;
  private final LongSupplier clock;
  private boolean hasSampled;
  private long sampledNanos;
  private double average;

  IdleCores() {
    this(IdleCores::sinceLastCall, System::nanoTime);
  }

  IdleCores(DoubleSupplier sample, LongSupplier clock) {
    this.sample = sample;
    this.clock = clock;
  }

  @Override
  public double getAsDouble() {
    long now = clock.getAsLong();
    if (hasSampled && now - sampledNanos < MIN_SAMPLE_NANOS) {
      return average;
    }
    double idle = sample.getAsDouble();
    // The JVM's first sample covers no time.
    if (hasSampled) {
      average += SAMPLE_WEIGHT * (idle - average);
    }
    hasSampled = true;
    sampledNanos = now;
    return average;
  }

  /// 0 if the load is unknown.
  private static double sinceLastCall() {
    var system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    double load = system.getCpuLoad();
    return load < 0 ? 0 : (1 - load) * system.getAvailableProcessors();
  }
}
