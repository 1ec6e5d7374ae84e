package io.millrace.benchmark.keyed;

import io.millrace.admin.text.Counts;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Load;
import io.millrace.benchmark.row.LoadRunner;
import io.millrace.benchmark.row.Nodes;
import io.millrace.benchmark.row.Row;
import io.millrace.benchmark.row.Runner;
import io.millrace.benchmark.row.Trial;
import java.io.IOException;
import java.util.Locale;
import java.util.function.DoubleFunction;

/// An open loop of idempotent Java producers with `acks=all`. Clients keep their other defaults,
/// including `linger.ms=5`.
///
/// @param rate records per second, over all producers
/// @param groups consumer groups that each read every record
/// @param clients the number of producers, and of members in each group
public record KeyedLoad(int rate, int recordBytes, int partitions, int groups, int clients)
    implements Row {
  public static final KeyedLoad PRODUCTION = new KeyedLoad(5_000, 1_000, 200, 2, 1);
  private static final double IDLE_CORES = 0.5;
  private static final int MAX_HALVINGS = 3;

  /// If other programs take more of the machine, they are the reason that it is not idle.
  private static final double MAX_FOREIGN = 0.25;

  /// Records of 1 KiB with one consumer.
  public static KeyedLoad plain(int rate) {
    return new KeyedLoad(rate, 1_024, 200, 1, 1);
  }

  public KeyedLoad withClients(int count) {
    return new KeyedLoad(rate, recordBytes, partitions, groups, count);
  }

  @Override
  public LoadRunner prepare(Trial trial) {
    Load load = new KeyedClients(trial, this).at(rate);
    return load::warmed;
  }

  /// On nodes that have just started, JIT compilation included.
  public Measurement cold(Trial run) throws IOException {
    Load load = new KeyedClients(run.start(Nodes.TLS), this).at(rate);
    return load.check().apply(load.measure(run));
  }

  /// Latency on a saturated machine is mostly the wait for a core. So this also reports it at a
  /// rate that leaves half a core idle.
  public Runner unsaturated(Trial trial) {
    var connected = new KeyedClients(trial, this);
    LoadRunner full = connected.at(rate)::warmed;
    return Runner.of(
        full::warmUp,
        run -> {
          Measurement first = full.run(run);
          return run.withholdsLatency(first)
              ? first
              : withUnsaturatedLatency(first, lower -> connected.at(lower).measure(run));
        });
  }

  Measurement withUnsaturatedLatency(Measurement full, DoubleFunction<Measurement> atRate) {
    Measurement last = full;
    for (int halvings = 1; last.value(Metric.IDLE_CORES) < IDLE_CORES; halvings++) {
      if (halvings > MAX_HALVINGS || last.noisy(MAX_FOREIGN)) {
        return full;
      }
      last = atRate.apply((double) rate / (1 << halvings));
    }
    return full.with(Metric.UNSATURATED_RECORDS_PER_SECOND, last.value(Metric.RECORDS_PER_SECOND))
        .with(Metric.UNSATURATED_P99_MS, last.value(Metric.P99_MS));
  }

  public String description() {
    return String.format(
        Locale.ROOT,
        "acks=all, idempotent: %,d keyed records/s of %,d B, %d partitions x 3 replicas, %s, %s",
        rate,
        recordBytes,
        partitions,
        Counts.of(clients, "Java producer"),
        Counts.of(groups, "consumer group"));
  }
}
