package io.millrace.benchmark.busy;

import io.millrace.benchmark.proc.Meter;
import io.millrace.benchmark.proc.Usage;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.IdleRow;
import io.millrace.benchmark.row.Row;
import io.millrace.benchmark.row.Topic;
import io.millrace.benchmark.row.Trial;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// The costs that should not grow with the number of idle partitions.
public record HostingRow(int partitions) implements Row {
  private static final int PARTITIONS_PER_TOPIC = 10;
  private static final int CREATIONS = 200;

  @Override
  public Measurement run(Trial trial) throws IOException {
    List<Topic> topics = new ArrayList<>();
    create(trial, partitions / PARTITIONS_PER_TOPIC, PARTITIONS_PER_TOPIC, topics);
    // New logs are flushed and closed during the first period.
    IdleRow.watch(trial);
    Usage idle = IdleRow.watch(trial);
    Meter meter = trial.meter();
    create(trial, CREATIONS, 1, topics);
    Usage creation = trial.stop(meter);
    for (Topic topic : topics) {
      topic.delete();
    }
    return new Measurement(
        Map.of(
            Metric.CPU_PERCENT,
            100 * idle.brokerCpuSeconds() / idle.seconds(),
            Metric.CPU_MICROS_PER_REQUEST,
            1e6 * creation.brokerCpuSeconds() / CREATIONS),
        Math.max(idle.foreign(), creation.foreign()),
        "every partition of " + topics.size() + " topics served");
  }

  private void create(Trial trial, int count, int size, List<Topic> into) throws IOException {
    for (int i = 0; i < count; i++) {
      into.add(Topic.create(trial, trial.row() + "-" + into.size(), size));
    }
  }
}
