package io.millrace.cli.load;

import io.millrace.admin.config.SettingUnits;
import io.millrace.admin.text.Counts;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.load.LoadRun;
import io.millrace.toolkit.load.RateSearch;
import io.millrace.toolkit.load.client.LoadShape;
import io.millrace.toolkit.load.wire.BatchFormat;
import io.millrace.toolkit.load.wire.Batches;
import io.millrace.toolkit.load.wire.Keys;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.record.internal.CompressionType;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The clients, the topic and the pace of a load.
final class LoadOptions {
  private static final double DEFAULT_RATE = 2_000;
  private static final double MIN_SEARCHED_RATE = 100;
  private static final int MAX_RATE = 100_000_000;
  private static final int MAX_COUNT = 1_000_000;
  private static final int MAX_RECORD_BYTES = 1_000_000;
  private static final int MAX_BATCH_BYTES = 8_000_000;
  private static final int DEFAULT_COMMIT_INTERVAL_MS = 5_000;
  private static final int MAX_SECONDS = 86_400;
  private static final int MAX_THREADS = 32;
  private static final int MAX_WORKERS = 1_000;

  /// Well below the load's time-out and the producer's `transaction.timeout.ms`.
  private static final int MAX_TRANSACTION_MS = 10_000;

  @Option(
      names = "--rate",
      paramLabel = "N/S",
      description =
          "Records per second, over all producers (default: 2000). With --p99, the first rate.")
  @Nullable Double rate;

  @Option(
      names = "--expect",
      paramLabel = "RATE@P99",
      description =
          "Run at this rate, and fail unless the end-to-end p99 is below this latency, e.g. 20k@10ms.")
  @Nullable String expected;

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

  @Option(
      names = "--checkout",
      description =
          "Measure exactly-once transactions: --consumers workers (default: 2) turn orders into"
              + " invoices, and commit every --commit-interval (default: 100; 0: each order).")
  boolean checkout;

  @Option(names = "--producers", paramLabel = "N", description = "Default: ${DEFAULT-VALUE}.")
  int producers = LoadShape.FLEET.producers();

  @Option(
      names = "--consumers",
      paramLabel = "N",
      description =
          "Over all groups (default: one per partition and group, or two per partition without groups).")
  @Nullable Integer consumers;

  @Option(
      names = "--groups",
      paramLabel = "N",
      description = "Consumer groups, which each read every record and commit (default: none).")
  int groups;

  @Option(
      names = "--commit-interval",
      paramLabel = "MS",
      description = "How often each member of a group commits (default: 5000).")
  @Nullable Integer commitIntervalMs;

  @Option(
      names = {"-p", "--partitions"},
      paramLabel = "N",
      description = "Default: 200; with --checkout, 24.")
  @Nullable Integer partitions;

  @Option(
      names = {"-r", "--replication-factor"},
      paramLabel = "R",
      description = "Default: 3, or the number of brokers if that is lower.")
  @Nullable Integer replicas;

  @Option(
      names = "--record-bytes",
      paramLabel = "BYTES",
      description = "The size of a value (default: 1000; with --checkout, 250).")
  @Nullable Integer recordBytes;

  @Option(
      names = "--batch-records",
      paramLabel = "N",
      description = "Records per batch and request (default: 1).")
  int batchRecords = 1;

  @Option(
      names = "--keys",
      paramLabel = "N",
      description = "Distinct keys, whose hash selects the partition (default: no keys).")
  int keys;

  @Option(
      names = {"-z", "--compression"},
      paramLabel = "CODEC",
      description = "none, gzip, snappy, lz4 or zstd (default: none).")
  String compression = "none";

  @Option(
      names = {"-c", "--config"},
      paramLabel = "KEY=VALUE",
      description = "A setting of the topic, e.g. write.caching=true. Repeatable.")
  Map<String, String> settings = new LinkedHashMap<>();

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
    require("--groups", groups, 0, MAX_COUNT / partitions());
    require(
        "--commit-interval",
        commitIntervalMs,
        checkout ? 0 : 1,
        checkout ? MAX_TRANSACTION_MS : 1_000 * MAX_SECONDS);
    require("--batch-records", batchRecords, 1, MAX_COUNT);
    require("--keys", keys, 0, Keys.MAX_COUNT);
    expectation().ifPresent(this::validate);
    validate(shape());
    settings = SettingUnits.convert(settings);
    if (maxRate != null && targetMs == null) {
      throw CommandFailure.usage("--max-rate needs --p99", "for a fixed rate, use --rate");
    }
    if (!topicPrefix.matches("[\\w.-]{0,200}")) {
      throw CommandFailure.usage(
          "--topic-prefix " + topicPrefix, "allowed: up to 200 letters, digits, '.', '_' and '-'");
    }
  }

  private void validate(Expectation expectation) {
    require("the rate of --expect", expectation.rate(), 1, MAX_RATE);
    if (targetMs != null) {
      throw CommandFailure.usage(
          "--expect tests one rate, and --p99 searches for one", "use one of them");
    }
    if (rate != null && rate < expectation.rate()) {
      throw CommandFailure.usage("--rate is below the rate of --expect", "leave --rate out");
    }
  }

  private void validate(LoadShape shape) {
    if (shape.consumers() < groups) {
      throw CommandFailure.usage(
          "--consumers %d cannot form %d groups".formatted(consumers, groups),
          "--consumers counts the members of all groups");
    }
    if (checkout) {
      require("--consumers", shape.consumers(), 1, Math.min(MAX_WORKERS, shape.partitions()));
    } else if (commitIntervalMs != null && groups == 0) {
      throw CommandFailure.usage("--commit-interval needs --groups", "add --groups 1");
    }
    if (shape.batch().maxBytes() > MAX_BATCH_BYTES) {
      throw CommandFailure.usage(
          "a batch would exceed " + Counts.grouped(MAX_BATCH_BYTES) + " bytes",
          "lower --batch-records or --record-bytes");
    }
    if (batchRecords > Math.max(1, firstRate() * seconds)) {
      throw CommandFailure.usage(
          "the whole measurement would not fill one batch",
          "lower --batch-records, or raise --rate or --duration");
    }
    if (keys == 0 && settings.getOrDefault("cleanup.policy", "").contains("compact")) {
      throw CommandFailure.usage("a compacted topic needs records with keys", "add --keys N");
    }
  }

  private static void require(String option, @Nullable Number value, double min, double max) {
    if (value != null && !(value.doubleValue() >= min && value.doubleValue() <= max)) {
      throw CommandFailure.usage(
          option + " " + Counts.plain(value.doubleValue()),
          "allowed: " + Counts.plain(min) + " to " + Counts.plain(max));
    }
  }

  private int partitions() {
    return Objects.requireNonNullElse(partitions, defaults().partitions());
  }

  private LoadShape defaults() {
    return checkout ? LoadShape.CHECKOUT : LoadShape.FLEET;
  }

  LoadShape shape() {
    int valueBytes = Objects.requireNonNullElse(recordBytes, defaults().recordBytes());
    if (checkout) {
      return LoadShape.checkout(
          Objects.requireNonNullElse(consumers, Math.min(defaults().consumers(), partitions())),
          partitions(),
          valueBytes,
          Objects.requireNonNullElse(commitIntervalMs, defaults().commitIntervalMs()));
    }
    CompressionType codec =
        Stream.of(CompressionType.values())
            .filter(type -> type.name.equalsIgnoreCase(compression))
            .findAny()
            .orElseThrow(() ->
                CommandFailure.usage(
                    "--compression " + compression, "allowed: none, gzip, snappy, lz4, zstd"));
    return new LoadShape(
        producers,
        Objects.requireNonNullElse(consumers, (groups == 0 ? 2 : groups) * partitions()),
        partitions(),
        new BatchFormat(valueBytes, batchRecords, keys, codec),
        groups,
        groups == 0 ? 0 : Objects.requireNonNullElse(commitIntervalMs, DEFAULT_COMMIT_INTERVAL_MS));
  }

  Optional<Expectation> expectation() {
    return Optional.ofNullable(expected).map(Expectation::parse);
  }

  double firstRate() {
    double first = rate != null ? rate : expectation().map(Expectation::rate).orElse(DEFAULT_RATE);
    return maxRate == null ? first : Math.min(first, maxRate);
  }

  /// Empty for a fixed rate.
  Optional<RateSearch> search() {
    double min = Math.min(MIN_SEARCHED_RATE, firstRate());
    double max = Objects.requireNonNullElse(maxRate, (double) MAX_RATE);
    return Optional.ofNullable(targetMs).map(target -> new RateSearch(target, min, max));
  }
}
