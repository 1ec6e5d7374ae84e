package io.millrace.cli.load;

import io.millrace.admin.text.Counts;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.load.LoadRun;
import io.millrace.toolkit.load.RateSearch;
import io.millrace.toolkit.load.client.LoadShape;
import io.millrace.toolkit.load.wire.Batches;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The clients, the topic and the pace of a load.
final class LoadOptions {
  private static final double DEFAULT_RATE = 2_000;
  private static final double MIN_SEARCHED_RATE = 100;
  private static final int MAX_RATE = 100_000_000;
  private static final int MAX_COUNT = 1_000_000;
  private static final int MAX_RECORD_BYTES = 1_000_000;
  private static final int MAX_SECONDS = 86_400;
  private static final int MAX_THREADS = 32;

  @Option(
      names = "--rate",
      paramLabel = "N/S",
      description =
          "Records per second, over all producers (default: 2000). With --p99, the first rate.")
  double rate = DEFAULT_RATE;

  @Option(
      names = "--p99",
      paramLabel = "MS",
      description = "Find the highest rate whose end-to-end p99 is below this latency.")
  @Nullable Double targetMs;

  @Option(
      names = "--max-rate",
      paramLabel = "N/S",
      description = "The highest rate that --p99 may try (default: no limit).")
  @Nullable Double maxRate;

  @Option(
      names = "--duration",
      paramLabel = "SECONDS",
      description = "How long to measure; with --p99, the rate that was found (default: 30).")
  double seconds = 30;

  @Option(
      names = "--warm-up",
      paramLabel = "SECONDS",
      description = "Load before the measurement; its records are checked too (default: 10).")
  double warmUpSeconds = 10;

  @Option(names = "--producers", paramLabel = "N", description = "Default: ${DEFAULT-VALUE}.")
  int producers = LoadShape.FLEET.producers();

  @Option(
      names = "--consumers",
      paramLabel = "N",
      description = "Default: two per partition. With fewer than partitions, each reads several.")
  @Nullable Integer consumers;

  @Option(
      names = {"-p", "--partitions"},
      paramLabel = "N",
      description = "Default: ${DEFAULT-VALUE}.")
  int partitions = LoadShape.FLEET.partitions();

  @Option(
      names = {"-r", "--replication-factor"},
      paramLabel = "R",
      description = "Default: 3, or the number of brokers if that is lower.")
  @Nullable Integer replicas;

  @Option(
      names = "--record-bytes",
      paramLabel = "BYTES",
      description = "The size of a value (default: ${DEFAULT-VALUE}).")
  int recordBytes = LoadShape.FLEET.recordBytes();

  @Option(
      names = "--topic-prefix",
      paramLabel = "TEXT",
      description = "The new topic's name, before a random suffix (default: ${DEFAULT-VALUE}).")
  String topicPrefix = "millrace-load-";

  @Option(
      names = "--threads",
      paramLabel = "N",
      description = "Threads of the generator (default: half of the cores, up to 16).")
  int threads = LoadRun.defaultThreads();

  /// Rejects values that are out of range.
  void validate() {
    require("--rate", rate, 1, MAX_RATE);
    require("--p99", targetMs, 0.001, 60_000);
    require("--max-rate", maxRate, 1, MAX_RATE);
    require("--duration", seconds, 0.1, MAX_SECONDS);
    require("--warm-up", warmUpSeconds, 0, MAX_SECONDS);
    require("--producers", producers, 1, MAX_COUNT);
    require("--consumers", consumers, 1, MAX_COUNT);
    require("--partitions", partitions, 1, MAX_COUNT);
    require("--replication-factor", replicas, 1, Short.MAX_VALUE);
    require("--record-bytes", recordBytes, Batches.MIN_VALUE_BYTES, MAX_RECORD_BYTES);
    require("--threads", threads, 1, MAX_THREADS);
    if (maxRate != null && targetMs == null) {
      throw CommandFailure.usage("--max-rate needs --p99", "for a fixed rate, use --rate");
    }
    if (!topicPrefix.matches("[\\w.-]{0,200}")) {
      throw CommandFailure.usage(
          "--topic-prefix " + topicPrefix, "allowed: up to 200 letters, digits, '.', '_' and '-'");
    }
  }

  private static void require(String option, @Nullable Number value, double min, double max) {
    if (value != null && !(value.doubleValue() >= min && value.doubleValue() <= max)) {
      throw CommandFailure.usage(
          option + " " + Counts.plain(value.doubleValue()),
          "allowed: " + Counts.plain(min) + " to " + Counts.plain(max));
    }
  }

  LoadShape shape() {
    return new LoadShape(
        producers, Objects.requireNonNullElse(consumers, 2 * partitions), partitions, recordBytes);
  }

  double firstRate() {
    return maxRate == null ? rate : Math.min(rate, maxRate);
  }

  /// Empty for a fixed rate.
  Optional<RateSearch> search() {
    double min = Math.min(MIN_SEARCHED_RATE, firstRate());
    double max = Objects.requireNonNullElse(maxRate, (double) MAX_RATE);
    return Optional.ofNullable(targetMs).map(target -> new RateSearch(target, min, max));
  }
}
