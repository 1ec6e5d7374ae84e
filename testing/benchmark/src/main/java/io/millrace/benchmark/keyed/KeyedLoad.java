package io.millrace.benchmark.keyed;

import io.millrace.admin.text.Counts;
import io.millrace.benchmark.failover.ClusterRow;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;

/// An open-loop load of idempotent producers with `acks=all`. Clients keep their other defaults,
/// including `linger.ms=5`.
///
/// @param rate records per second, over all producers
/// @param recordBytes the size of a value
/// @param groups consumer groups that each read every record
/// @param clients the number of producers, and of members in each group
public record KeyedLoad(
    int rate, int recordBytes, int partitions, int replicas, int groups, int clients, boolean tls) {
  public static final KeyedLoad PRODUCTION = new KeyedLoad(5_000, 1_000, 200, 3, 2, 1, true);

  /// Records of 1 KiB with one consumer, without TLS.
  public static KeyedLoad plain(int rate) {
    return new KeyedLoad(rate, 1_024, 200, 3, 1, 1, false);
  }

  KeyedLoad withClients(int count) {
    return new KeyedLoad(rate, recordBytes, partitions, replicas, groups, count, tls);
  }

  /// The replicas of each partition, with the leaders spread evenly.
  Map<Integer, List<Integer>> assignment() {
    Map<Integer, List<Integer>> assignment = new HashMap<>();
    for (int i = 0; i < partitions; i++) {
      assignment.put(
          i, IntStream.range(i, i + replicas).mapToObj(n -> n % ClusterRow.NODES + 1).toList());
    }
    return assignment;
  }

  public String description() {
    return String.format(
        Locale.ROOT,
        "three nodes, %s, acks=all, idempotent: %,d keyed records/s of %,d B, %d partitions x %s, %s, %s",
        tls ? "TLS on every connection" : "no TLS",
        rate,
        recordBytes,
        partitions,
        Counts.of(replicas, "replica"),
        Counts.of(clients, "Java producer"),
        Counts.of(groups, "consumer group"));
  }
}
