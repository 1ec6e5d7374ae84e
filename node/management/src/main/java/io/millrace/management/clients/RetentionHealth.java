package io.millrace.management.clients;

import io.millrace.admin.health.Problem;
import io.millrace.admin.health.ProblemKind;
import io.millrace.admin.text.ShellCommand;
import io.millrace.log.FutureSegment;
import io.millrace.replication.partition.Partition;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.apache.kafka.common.TopicPartition;

/// Finds the partitions led here in which a future timestamp has stopped `retention.ms`.
final class RetentionHealth {
  private RetentionHealth() {}

  static List<Problem> problems(Collection<Partition> partitions, int limit) {
    List<Problem> problems = new ArrayList<>();
    for (Partition partition : partitions) {
      if (partition.isLeader() && problems.size() < limit) {
        TopicPartition id = partition.topicPartition();
        partition.query(
            -1,
            (log, query) -> {
              if (log.futureSegment() instanceof FutureSegment segment) {
                long end = Math.min(segment.endOffset(), query.highWatermark());
                problems.add(problem(id, segment.timestampMs(), end));
              }
            });
      }
    }
    return problems;
  }

  private static Problem problem(TopicPartition id, long timestampMs, long endOffset) {
    return Problem.of(
            ProblemKind.RETENTION_BLOCKED,
            "retention.ms deletes nothing, because a record has the future timestamp "
                + Instant.ofEpochMilli(timestampMs),
            "correct the producer and lower message.timestamp.after.max.ms. Then set"
                + " retention.bytes, or to review the deletion of that segment, run: "
                + new ShellCommand("topic trim", id.topic() + ":" + id.partition())
                    .option("--to-offset", endOffset))
        .on(List.of(id));
  }
}
