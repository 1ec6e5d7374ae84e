package io.millrace.benchmark.row;

import io.millrace.benchmark.load.Outcome;
import io.millrace.benchmark.proc.ThreadCpu;
import io.millrace.benchmark.proc.Usage;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;

/// The metrics that a row reports, and the formula of each.
public record Figures(Set<Metric> metrics) {
  public static final Figures COSTS =
      of(Metric.JIT_PERCENT, Metric.PEAK_RSS_MB, Metric.CLIENT_CPU_PERCENT)
          .and(Metric.SYNCS_PER_RECORD, Metric.SYNCS_PER_SECOND)
          .and(Metric.DEVICE_BYTES_PER_RECORD, Metric.DEVICE_BYTES_PER_BYTE);
  public static final Figures LATENCY = COSTS.and(Metric.P50_MS, Metric.P99_MS, Metric.P999_MS);
  public static final Figures THROUGHPUT = COSTS.perByte();
  public static final Figures REQUESTS =
      LATENCY
          .and(Metric.REQUESTS_PER_SECOND, Metric.CPU_MICROS_PER_REQUEST)
          .and(Metric.SWITCHES_PER_REQUEST, Metric.ALLOCATED_PER_REQUEST);
  public static final Figures END_TO_END =
      REQUESTS.and(Metric.RECORDS_PER_SECOND, Metric.CPU_PERCENT, Metric.P90_MS);
  public static final Figures APPLICATION =
      LATENCY
          .and(Metric.RECORDS_PER_SECOND, Metric.CPU_SECONDS_PER_GB)
          .and(Metric.CPU_PERCENT, Metric.IDLE_CORES);
  public static final Figures PACED = APPLICATION.and(Metric.CPU_MICROS_PER_RECORD);
  public static final Figures DURATION = of(Metric.SECONDS, Metric.CPU_SECONDS, Metric.PEAK_RSS_MB);
  public static final Figures IDLE = of(Metric.RSS_MB, Metric.CPU_PERCENT);

  public static Figures of(Metric... metrics) {
    return new Figures(Set.of(metrics));
  }

  public Figures and(Metric first, Metric... more) {
    Set<Metric> all = EnumSet.of(first, more);
    all.addAll(metrics);
    return new Figures(all);
  }

  public Figures perByte() {
    return and(Metric.MEGABYTES_PER_SECOND, Metric.CPU_SECONDS_PER_GB);
  }

  public Measurement measure(Usage usage) {
    return measure(usage, 0, 0);
  }

  public Measurement measure(Usage usage, long records, long bytes) {
    return measure(usage, Outcome.of(records, bytes, usage.seconds()));
  }

  /// Omits the metrics that are undefined in this run.
  public Measurement measure(Usage usage, Outcome done) {
    Map<Metric, Double> values = new EnumMap<>(Metric.class);
    metrics.forEach(metric -> values.put(metric, value(metric, usage, done)));
    values.values().removeIf(value -> !Double.isFinite(value) || value < 0);
    Map<String, Double> pools = usage.threads().secondsByPool();
    pools.replaceAll((_, seconds) -> 1e9 * seconds / done.bytes());
    return new Measurement(
        values,
        usage.foreign(),
        "",
        values.containsKey(Metric.CPU_SECONDS_PER_GB) ? pools : Map.of());
  }

  private static double value(Metric metric, Usage usage, Outcome done) {
    double cpu = usage.brokerCpuSeconds();
    ThreadCpu.Modes loops = usage.threads().loopSeconds();
    double loopRecords = loops.kernel() > 0 ? done.records() : Double.NaN;
    return switch (metric) {
      case SECONDS -> usage.seconds();
      case MEGABYTES_PER_SECOND -> done.bytes() / 1e6 / done.seconds();
      case RECORDS_PER_SECOND -> done.records() / done.seconds();
      case REQUESTS_PER_SECOND -> done.requests() / done.seconds();
      case CPU_SECONDS -> cpu;
      case CPU_PERCENT -> 100 * cpu / usage.seconds();
      case CPU_SECONDS_PER_GB -> 1e9 * cpu / done.bytes();
      case CPU_MICROS_PER_REQUEST -> 1e6 * cpu / done.requests();
      case CPU_MICROS_PER_RECORD -> 1e6 * cpu / done.records();
      case PER_CPU_SECOND -> done.requests() / cpu;
      case LOOP_USER_MICROS -> 1e6 * loops.user() / loopRecords;
      case LOOP_KERNEL_MICROS -> 1e6 * loops.kernel() / loopRecords;
      case LOOP_USER_TO_KERNEL -> loops.user() / loops.kernel();
      case BUSIEST_LOOP ->
          usage.threads().busiestLoopToMean(Nodes.LARGE_CORES - 1).orElse(Double.NaN);
      case JIT_PERCENT -> usage.compilerPercent();
      case IDLE_CORES -> usage.idleCores();
      case CLIENT_CPU_PERCENT -> 100 * usage.clientCpuSeconds() / usage.seconds();
      case SWITCHES_PER_SECOND -> usage.switches() / usage.seconds();
      case SWITCHES_PER_REQUEST -> (double) usage.switches() / done.requests();
      case ALLOCATED_PER_REQUEST -> (double) usage.allocatedBytes() / done.requests();
      case SYNCS_PER_RECORD -> usage.disk().syncs() / done.records();
      case SYNCS_PER_SECOND -> usage.disk().syncs() / usage.seconds();
      case DEVICE_BYTES_PER_RECORD -> usage.disk().bytes() / done.records();
      case DEVICE_BYTES_PER_BYTE -> usage.disk().bytes() / done.bytes();
      case RSS_MB -> usage.rssMegabytes();
      case PEAK_RSS_MB -> usage.peakRssKb() * 1024 / 1e6;
      case P50_MS -> done.millis(50);
      case P90_MS -> done.millis(90);
      case P99_MS -> done.millis(99);
      case P999_MS -> done.millis(99.9);
      default -> throw new IllegalArgumentException(metric + " has no general formula");
    };
  }
}
