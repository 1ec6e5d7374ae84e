package io.millrace.simulation.cluster;

import io.millrace.log.PartitionLog;
import io.millrace.log.journal.Journal;
import io.millrace.replication.hosted.TopicTable;
import io.millrace.replication.partition.Partition;
import io.millrace.simulation.audit.InvariantBroken;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/// A log's `durableEnd` never passes its end, and passes its recovery point only as far as an entry
/// of the journal reaches. Checked after every step. [SyncedSurvives] checks the recovery point.
public final class DurableEndHolds {

  private record Hosted(TopicTable table, Tracker[] trackers) {}

  private final Map<String, Hosted> byNode = new HashMap<>();

  /// After an event of this node.
  public void check(SimulatedNode node, TopicTable table) {
    Hosted hosted = byNode.get(node.name());
    if (hosted == null || hosted.table() != table) {
      hosted =
          new Hosted(
              table,
              table.partitions().stream()
                  .map(each -> new Tracker(node, each))
                  .toArray(Tracker[]::new));
      byNode.put(node.name(), hosted);
    }
    for (Tracker tracker : hosted.trackers()) {
      tracker.check();
    }
  }

  private static final class Tracker {
    private final SimulatedNode node;
    private final Partition partition;
    private final Map<Path, JournalFile> journals = new HashMap<>();
    private long verified;

    Tracker(SimulatedNode node, Partition partition) {
      this.node = node;
      this.partition = partition;
    }

    void check() {
      PartitionLog log = partition.hosted().log();
      long durable = log.durableEnd();
      if (durable > log.logEndOffset()) {
        throw broken(log, "the log ends at " + log.logEndOffset());
      }
      if (durable != verified && durable > log.recoveryPoint() && !isJournaled(log)) {
        throw broken(log, "the journal has no entry that ends there");
      }
      verified = durable;
    }

    private boolean isJournaled(PartitionLog log) {
      return journals
          .computeIfAbsent(
              log.dir().resolveSibling(Journal.FILE),
              path -> new JournalFile(node.machine().disk(), path))
          .hasEntry(partition.topicPartition().toString(), log.durableEnd());
    }

    private InvariantBroken broken(PartitionLog log, String reason) {
      return new InvariantBroken(
          DurableEndHolds.class,
          String.format(
              "%s reports %s durable up to %d, but %s",
              node.name(), log.dir(), log.durableEnd(), reason));
    }
  }
}
