package io.millrace.toolkit.load.client;

import io.millrace.admin.text.Counts;
import io.millrace.toolkit.load.wire.BatchFormat;

/// The clients of a load and their topic.
///
/// @param consumers over all groups; consumer `c` is a member of group `c % groups`
/// @param groups each reads every partition. With 0, a consumer reads one partition, or several if
///   there are fewer consumers than partitions.
/// @param commitIntervalMs 0 if the consumers neither join their groups nor commit. In a checkout,
///   0 commits each order
/// @param isCheckout whether the consumers are workers, which write an invoice for each record in
///   transactions
public record LoadShape(
    int producers,
    int consumers,
    int partitions,
    BatchFormat batch,
    int groups,
    int commitIntervalMs,
    boolean isCheckout) {
  /// The load of the benchmark's row `fleet`, and the default of `millrace load`.
  public static final LoadShape FLEET = new LoadShape(1_000, 400, 200, 1_000);

  /// The benchmark's row `checkout`, and the default of `millrace load --checkout`.
  public static final LoadShape CHECKOUT = checkout(2, 24, 250, 100);

  public LoadShape(
      int producers,
      int consumers,
      int partitions,
      BatchFormat batch,
      int groups,
      int commitIntervalMs) {
    this(producers, consumers, partitions, batch, groups, commitIntervalMs, false);
  }

  public static LoadShape checkout(
      int workers, int partitions, int orderBytes, int commitIntervalMs) {
    return new LoadShape(
        1, workers, partitions, BatchFormat.single(orderBytes), 1, commitIntervalMs, true);
  }

  /// One record per request, and no groups.
  public LoadShape(int producers, int consumers, int partitions, int recordBytes) {
    this(producers, consumers, partitions, BatchFormat.single(recordBytes), 0, 0);
  }

  public int recordBytes() {
    return batch.valueBytes();
  }

  /// Subscription `s` reads partition `s % partitions`.
  public int subscriptions() {
    if (groups > 0) {
      return groups * partitions;
    }
    return consumers == 0 ? 0 : Math.max(consumers, partitions);
  }

  int consumer(int subscription) {
    if (groups == 0) {
      return subscription % consumers;
    }
    int group = subscription / partitions;
    return group + groups * (subscription % partitions % members(group));
  }

  int members(int group) {
    return Math.ceilDiv(consumers - group, groups);
  }

  public static String groupId(String topic, int group) {
    return topic + "-" + group;
  }

  /// The consumers that read a partition.
  int readers(int partition) {
    return Math.ceilDiv(subscriptions() - partition, partitions);
  }

  /// The most connections that the clients need.
  public long connections(int brokers) {
    return (long) producers * Math.min(brokers, partitions)
        + fetchConnections(brokers)
        + (commitIntervalMs == 0 ? 0 : consumers);
  }

  public long fetchConnections(int brokers) {
    return Math.min(subscriptions(), (long) consumers * brokers);
  }

  public String description() {
    if (isCheckout) {
      return "orders of %s B become invoices in the transactions of %s, with a commit %s, %s"
          .formatted(
              Counts.grouped(recordBytes()),
              Counts.of(consumers, "worker"),
              commitIntervalMs == 0 ? "for each order" : "every " + commitIntervalMs + " ms",
              Counts.of(partitions, "partition"));
    }
    return "%s with acks=all and %s, %s%s, %s"
        .formatted(
            Counts.of(producers, "idempotent producer"),
            batch.description(),
            Counts.of(consumers, "consumer"),
            groups == 0 ? "" : " in " + Counts.of(groups, "group"),
            Counts.of(partitions, "partition"));
  }
}
