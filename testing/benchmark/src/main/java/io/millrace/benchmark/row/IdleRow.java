package io.millrace.benchmark.row;

import io.millrace.benchmark.load.Waits;
import io.millrace.benchmark.proc.Meter;
import io.millrace.benchmark.proc.Usage;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import java.io.IOException;
import java.util.EnumMap;
import java.util.Map;

/// A broker that was started, left alone, and watched while nobody asks it for anything.
public final class IdleRow implements Row {
  @Override
  public Measurement run(Trial trial) throws IOException {
    trial.broker().stop();
    trial.broker().start();
    Usage usage = watch(trial);
    Map<Metric, Double> values = new EnumMap<>(Metric.class);
    values.put(Metric.RSS_MB, Trial.megabytesOfKb(usage.rssKb()));
    values.put(Metric.CPU_PERCENT, 100 * usage.brokerCpuSeconds() / usage.seconds());
    values.put(Metric.SWITCHES_PER_SECOND, usage.switches() / usage.seconds());
    return new Measurement(
        values, usage.foreign(), "watched for %.0f s".formatted(usage.seconds()));
  }

  /// What the broker spends when it has come to rest.
  public static Usage watch(Trial trial) throws IOException {
    Waits.sleepSeconds(trial.scale().calmSeconds());
    Meter meter = trial.meter();
    Waits.sleepSeconds(trial.scale().idleSeconds());
    return trial.stop(meter);
  }
}
