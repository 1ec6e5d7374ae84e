package io.millrace.benchmark.link;

import io.millrace.benchmark.broker.BrokerUnderTest;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Row;
import io.millrace.benchmark.row.Trial;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumMap;

/// A row that starts a new [ClusterPair] for each run.
abstract class LinkRow implements Row {
  static final Duration DISTANT = Duration.ofMillis(120);

  private final Duration roundTrip;

  LinkRow(Duration roundTrip) {
    this.roundTrip = roundTrip;
  }

  boolean runsOnKafka() {
    return false;
  }

  static boolean isKafka(BrokerUnderTest node) {
    return node.name().startsWith("kafka");
  }

  abstract Measurement run(ClusterPair pair) throws IOException;

  @Override
  public final Measurement run(Trial trial) throws IOException {
    if (isKafka(trial.broker()) && !runsOnKafka()) {
      return new Measurement(new EnumMap<>(Metric.class), 0, "Kafka has no links");
    }
    trial.broker().stop();
    try (var pair = new ClusterPair(trial, roundTrip)) {
      pair.source.start();
      pair.mirror.start();
      return run(pair);
    }
  }
}
