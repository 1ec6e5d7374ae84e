package io.millrace.benchmark.tier;

import io.millrace.benchmark.failover.Topology;
import io.millrace.benchmark.proc.Meter;
import io.millrace.benchmark.proc.Usage;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Trial;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.common.TopicPartition;

/// From the reassignment until a new replica of a mostly remote partition is in sync.
public final class NewReplicaRow extends TierRow {
  @Override
  int nodes() {
    return NODES;
  }

  @Override
  Measurement run(Trial trial, Admin admin, Path store) throws IOException {
    try (Backlog backlog = Backlog.of(trial, admin, trial.scale().restartBytes())) {
      backlog.offload(trial);
      String topic = backlog.filled().topic().name();
      Meter meter = trial.meter();
      Backlog.get(
          admin
              .alterPartitionReassignments(
                  Map.of(
                      new TopicPartition(topic, 0),
                      Optional.of(new NewPartitionReassignment(List.of(1, 2)))))
              .all());
      Topology.awaitTrue(
          "the new replica",
          () ->
              Backlog.get(admin.describeTopics(List.of(topic)).allTopicNames()).values().stream()
                  .allMatch(it -> it.partitions().getFirst().isr().size() == 2));
      Usage usage = trial.stop(meter);
      return new Measurement(
          Map.of(Metric.SECONDS, usage.seconds()),
          usage.foreign(),
          "the partition holds %,d bytes".formatted(backlog.bytes()));
    }
  }
}
