package io.millrace.toolkit.load.client;

import io.millrace.admin.text.Counts;
import java.util.Locale;

/// The clients of a load and their topic.
///
/// @param consumers each reads one partition, or several if there are fewer than partitions
/// @param recordBytes the size of a value
public record LoadShape(int producers, int consumers, int partitions, int recordBytes) {
  /// The load of the benchmark's row `fleet`, and the default of `millrace load`.
  public static final LoadShape FLEET = new LoadShape(1_000, 400, 200, 1_000);

  /// Subscription `s` is consumer `s % consumers` reading partition `s % partitions`.
  public int subscriptions() {
    return Math.max(consumers, partitions);
  }

  /// The consumers that read a partition.
  int readers(int partition) {
    return Math.ceilDiv(subscriptions() - partition, partitions);
  }

  /// The most connections that the clients need.
  public long connections(int brokers) {
    int partitionsPerConsumer = Math.ceilDiv(partitions, consumers);
    return (long) producers * Math.min(brokers, partitions)
        + (long) consumers * Math.min(brokers, partitionsPerConsumer);
  }

  public String description() {
    return String.format(
        Locale.ROOT,
        "%s with acks=all and one record of %,d B per request, %s, %s",
        Counts.of(producers, "idempotent producer"),
        recordBytes,
        Counts.of(consumers, "consumer"),
        Counts.of(partitions, "partition"));
  }
}
