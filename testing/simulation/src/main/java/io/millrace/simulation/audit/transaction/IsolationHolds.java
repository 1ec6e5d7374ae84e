package io.millrace.simulation.audit.transaction;

import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.audit.NoPollSkip;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/// With `read_uncommitted` a partition has everything, without gaps; with `read_committed` exactly
/// what was written outside of transactions, and in those that the log says were committed.
public final class IsolationHolds {

  private static final class Log {
    long next;
    final Map<Long, TreeMap<Long, Transferred>> open = new TreeMap<>();
    final TreeMap<Long, Transferred> committed = new TreeMap<>();
    final TreeMap<Long, Transferred> read = new TreeMap<>();
  }

  private final Map<TopicPartition, Log> logs = new LinkedHashMap<>();

  private Log log(TopicPartition partition) {
    return logs.computeIfAbsent(partition, _ -> new Log());
  }

  /// The partition's next batch, as the one reader with `read_uncommitted` gets it.
  ///
  /// @param commits whether it is the marker of a commit
  public void logged(TopicPartition partition, RecordBatch batch, boolean commits) {
    Log log = log(partition);
    if (batch.baseOffset() != log.next) {
      throw new InvariantBroken(
          NoPollSkip.class,
          String.format("%s: %d follows upon %d", partition, batch.baseOffset(), log.next - 1));
    }
    log.next = batch.nextOffset();
    if (batch.isControlBatch()) {
      TreeMap<Long, Transferred> ended = log.open.remove(batch.producerId());
      if (commits && ended != null) {
        log.committed.putAll(ended);
      }
      return;
    }
    TreeMap<Long, Transferred> into =
        batch.isTransactional()
            ? log.open.computeIfAbsent(batch.producerId(), _ -> new TreeMap<>())
            : log.committed;
    for (Record record : batch) {
      into.put(record.offset(), Transferred.of(record));
    }
  }

  /// A reader with `read_committed` has got this.
  public void read(TopicPartition partition, long offset, Transferred record) {
    log(partition).read.put(offset, record);
  }

  /// When both have read everything.
  public void check() {
    logs.forEach((partition, log) -> {
      if (!log.read.equals(log.committed)) {
        TreeMap<Long, Transferred> missing = new TreeMap<>(log.committed);
        missing.entrySet().removeAll(log.read.entrySet());
        TreeMap<Long, Transferred> tooMuch = new TreeMap<>(log.read);
        tooMuch.entrySet().removeAll(log.committed.entrySet());
        throw new InvariantBroken(
            IsolationHolds.class,
            String.format(
                "%s: committed and not read: %s; read and not committed: %s",
                partition, missing, tooMuch));
      }
    });
  }
}
