package io.millrace.cli.size;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The traffic that a cluster must carry and retain.
final class Workload {
  @Option(names = "--messages-per-second", paramLabel = "N/S", description = "Produced messages.")
  @Nullable Double messagesPerSecond;

  @Option(
      names = "--orders-per-minute",
      paramLabel = "N",
      description =
          "Instead: a checkout, whose workers turn each order into an invoice in a transaction.")
  @Nullable Double ordersPerMinute;

  @Option(
      names = "--workers",
      paramLabel = "N",
      description = "Of the checkout. Each needs a partition of both topics.")
  int workers = 24;

  @Option(
      names = "--commit-interval",
      paramLabel = "MS",
      description = "Between the commits of a worker; 0 commits each order.")
  double commitIntervalMs = 100;

  @Option(names = "--message-bytes", paramLabel = "BYTES", description = "After compression.")
  double messageBytes = 1_000;

  @Option(
      names = "--producers",
      paramLabel = "N",
      description = "Each writes to all partitions. Determines the size of a request.")
  @Nullable Integer producers;

  @Option(
      names = "--linger-ms",
      paramLabel = "MS",
      description = "With --producers: their linger.ms.")
  double lingerMs = 5;

  @Option(
      names = "--consumers",
      paramLabel = "N",
      description = "Members of all groups together. Each needs a partition.")
  @Nullable Integer consumers;

  @Option(
      names = "--batch-bytes",
      paramLabel = "BYTES",
      description = "Per produce request. With --producers: their batch.size.")
  double batchBytes = 16_384;

  @Option(
      names = "--partitions-per-request",
      paramLabel = "N",
      description = "Batches in a produce request. With keys, nearly one per message.")
  int partitionsPerRequest = 1;

  @Option(names = "--readers", paramLabel = "N", description = "Groups that read every message.")
  int readers = 2;

  @Option(names = "--replicas", paramLabel = "N", description = "The replication factor.")
  int replicas = 3;

  @Option(names = "--retention-days", paramLabel = "DAYS", description = "Total retention.")
  double retentionDays = 7;

  @Option(
      names = "--local-hours",
      paramLabel = "HOURS",
      description = "Local retention with tiering.")
  double localHours = 6;

  @Option(
      names = "--partition-mb-per-second",
      paramLabel = "MB/S",
      description = "Throughput of one partition; usually that of one consumer.")
  double partitionMbPerSecond = 5;

  @Option(names = "--min-partitions", paramLabel = "N", description = "Over all topics.")
  int minPartitions = 1;

  @Option(names = "--tls", description = "Clients and replication use TLS.")
  boolean tls;

  @Option(names = "--write-caching", description = "The topics have write.caching=true.")
  boolean writeCaching;

  boolean isCheckout() {
    return ordersPerMinute != null;
  }

  /// The messages of the producers, without a checkout's invoices.
  double inputPerSecond() {
    return ordersPerMinute != null
        ? ordersPerMinute / 60
        : Objects.requireNonNull(messagesPerSecond);
  }

  /// Of a checkout.
  double transactionsPerSecond() {
    return Math.min(inputPerSecond(), workers * 1e3 / commitIntervalMs);
  }

  /// A checkout's orders and invoices have the same size, partitions and readers.
  int topics() {
    return isCheckout() ? 2 : 1;
  }

  double bytesPerSecond() {
    return topics() * inputPerSecond() * messageBytes;
  }

  /// 1 if it is not known.
  int membersPerGroup() {
    return consumers == null || readers == 0 ? 1 : Math.ceilDiv(consumers, readers);
  }

  /// One copy of all retained messages.
  double retainedBytes() {
    return bytesPerSecond() * retentionDays * 86_400;
  }

  /// One copy of the messages that stay on the nodes.
  double localBytes(boolean tiered) {
    return tiered
        ? Math.min(retainedBytes(), bytesPerSecond() * localHours * 3_600)
        : retainedBytes();
  }

  /// The number that the clients need. A [Sizing] may have more.
  long partitions() {
    return Math.max(
        Math.max(
            minPartitions,
            (long) topics() * Math.max(membersPerGroup(), isCheckout() ? workers : 1)),
        (long) Math.ceil(bytesPerSecond() / 1e6 / partitionMbPerSecond));
  }
}
