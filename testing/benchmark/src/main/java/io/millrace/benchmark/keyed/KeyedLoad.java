package io.millrace.benchmark.keyed;

import io.millrace.admin.text.Counts;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.row.Load;
import io.millrace.benchmark.row.LoadRunner;
import io.millrace.benchmark.row.Nodes;
import io.millrace.benchmark.row.Row;
import io.millrace.benchmark.row.Trial;
import java.io.IOException;
import java.util.Locale;

/// An open loop of idempotent Java producers with `acks=all`. Clients keep their other defaults,
/// including `linger.ms=5`.
///
/// @param rate records per second, over all producers
/// @param groups consumer groups that each read every record
/// @param clients the number of producers, and of members in each group
public record KeyedLoad(int rate, int recordBytes, int partitions, int groups, int clients)
    implements Row {
  public static final KeyedLoad PRODUCTION = new KeyedLoad(5_000, 1_000, 200, 2, 1);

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
