package io.millrace.simulation.model;

import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.program.Program;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.Record;

/// With the default timers, compaction and retention process a closed segment within minutes.
public final class BackgroundKeepsUp {
  /// Eight times `log.cleaner.backoff.ms`.
  private static final long COMPACTION_MS = 120_000;

  /// Twice `log.retention.check.interval.ms`.
  private static final long RETENTION_MS = 600_000;

  private BackgroundKeepsUp() {}

  /// @param nowMs by the slowest wall clock
  public static void check(Model model, ClusterView view, long nowMs) {
    // A mirror does not compact while it is paused or cut off.
    boolean isMirror = view.links().stream().anyMatch(link -> !link.state().acceptsWrites());
    for (Program.SharedTopic topic : model.program.topics()) {
      if (!topic.settings().has("segment.ms")
          || model.operator.any(it -> it.has("topic", topic.name()))) {
        continue;
      }
      long segmentMs = topic.settings().number("segment.ms");
      for (int index = 0; index < topic.partitions(); index++) {
        var partition = new TopicPartition(topic.name(), index);
        List<Record> records = view.log(partition).records();
        if (topic.isCompacted() && !topic.isTiered() && !isMirror) {
          checkCompaction(partition, records, segmentMs, nowMs);
        } else if (!topic.isCompacted()
            && topic.settings().has("retention.ms")
            && !records.isEmpty()
            && nowMs - records.getFirst().timestamp()
                > topic.settings().number("retention.ms") + segmentMs + RETENTION_MS) {
          throw broken(partition, records.getFirst(), "has not expired");
        }
      }
    }
  }

  private static void checkCompaction(
      TopicPartition partition, List<Record> records, long segmentMs, long nowMs) {
    // An append closes the segment of every record that is older by segment.ms.
    long closedMs =
        records.stream()
                .mapToLong(Record::timestamp)
                .filter(ms -> ms < nowMs - COMPACTION_MS)
                .max()
                .orElse(0)
            - segmentMs;
    Set<ByteBuffer> keys = new HashSet<>();
    for (Record record : records) {
      if (record.timestamp() < closedMs && !keys.add(record.key())) {
        throw broken(partition, record, "has not replaced the earlier value of its key");
      }
    }
  }

  private static InvariantBroken broken(TopicPartition partition, Record record, String message) {
    return new InvariantBroken(
            BackgroundKeepsUp.class,
            "offset " + record.offset() + " of " + partition + " " + message)
        .at(partition);
  }
}
