package io.millrace.benchmark.busy;

import io.millrace.benchmark.broker.BrokerCluster;
import io.millrace.benchmark.proc.Meter;
import io.millrace.benchmark.proc.Usage;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Filled;
import io.millrace.benchmark.row.ReadBack;
import io.millrace.benchmark.row.Row;
import io.millrace.benchmark.row.Topic;
import io.millrace.benchmark.row.Trial;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// A node of its own with very many partitions and a record in each: its memory, and its restart
/// after SIGKILL until every partition ends behind its record.
public final class FullNodeRow implements Row {
  private static final int TOPICS = 50;

  /// Times the partitions of the rows about a cluster.
  private static final int SIZE = 10;

  @Override
  public Measurement run(Trial trial) throws IOException {
    trial.broker().stop();
    try (BrokerCluster own = trial.broker().cluster(trial.row() + "-" + trial.number(), 1)) {
      own.node(1).start();
      return measure(trial.on(own.node(1)));
    }
  }

  private Measurement measure(Trial trial) throws IOException {
    Meter filling = trial.meter();
    List<Filled> topics = new ArrayList<>();
    int partitions = SIZE * trial.scale().clusterPartitions() / TOPICS;
    for (int i = 0; i < TOPICS; i++) {
      topics.add(Filled.withOneEach(trial, Topic.create(trial, trial.row() + i, partitions)));
    }
    Usage filled = trial.stop(filling);
    trial.broker().kill();
    Meter starting = Meter.startUnborn(List.of());
    trial.broker().start();
    for (Filled each : topics) {
      each.topic().awaitServing(each.acknowledged());
    }
    Usage started = trial.stop(starting);
    for (Filled each : topics) {
      ReadBack.check(each.topic(), each.acknowledged());
    }
    return new Measurement(
        Map.of(
            Metric.SECONDS,
            started.seconds(),
            Metric.CPU_SECONDS,
            started.brokerCpuSeconds(),
            Metric.RSS_MB,
            Trial.megabytesOfKb(filled.rssKb())),
        started.foreign(),
        "%,d partitions made in %.0f s, and read back"
            .formatted(TOPICS * partitions, filled.seconds()));
  }
}
