package io.millrace.benchmark.sizing;

import io.millrace.admin.sizing.CpuLoad;
import io.millrace.admin.sizing.RequestRates;
import io.millrace.toolkit.load.client.LoadShape;
import java.util.Locale;

/// The rows `size-fit-*`, which vary the model's terms separately, and `size-check-*`, which take
/// no part in the fit. Those with one transport are consecutive, and the first of them warms up the
/// replication path too.
public enum SizingLoad {
  FIT_BATCHES(400, 100, 3, 1, false),
  FIT_FRAMES(10, 100, 3, 1, false),
  FIT_WRITES(400, 10_000, 3, 1, false),
  FIT_REQUESTS(400, 100, 1, 1, false),
  FIT_READS(400, 100, 1, 4, false),
  CHECK_TWO_REPLICAS(300, 2_000, 2, 3, false),
  FIT_SMALL_TLS(120, 100, 3, 1, true),
  FIT_FOLLOWER_TLS(60, 10_000, 3, 1, true),
  FIT_TLS(60, 4_000, 1, 1, true),
  /// The records, readers and transport of the manual's example.
  CHECK_PRODUCTION(120, 1_000, 3, 2, true);

  static final int NODES = 3;
  private static final int PARTITIONS = 60;

  private final int producers;
  private final int recordBytes;
  private final int readers;
  final int replicas;
  final boolean tls;

  SizingLoad(int producers, int recordBytes, int replicas, int readers, boolean tls) {
    this.producers = producers;
    this.recordBytes = recordBytes;
    this.replicas = replicas;
    this.readers = readers;
    this.tls = tls;
  }

  LoadShape shape() {
    return new LoadShape(producers, readers * PARTITIONS, PARTITIONS, recordBytes);
  }

  String title() {
    return "three nodes, %s: %s x %d replicas"
        .formatted(tls ? "TLS" : "no TLS", shape().description(), replicas);
  }

  /// Predicts the frames and fetches as `millrace size` does, so a check covers that too.
  CpuLoad at(double rate) {
    var rates = new RequestRates(NODES, PARTITIONS, rate, 1);
    return new CpuLoad(
        rate * recordBytes / 1e9,
        rate,
        1,
        replicas,
        readers,
        tls,
        rates.framesPerSecond(replicas, Runtime.getRuntime().availableProcessors()),
        readers * rates.fetchesPerSecond(PARTITIONS));
  }

  public String rowName() {
    return "size-" + name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  boolean isFitted() {
    return name().startsWith("FIT_");
  }
}
