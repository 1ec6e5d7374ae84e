package io.millrace.simulation.model;

import io.millrace.simulation.audit.InvariantBroken;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;

/// The rules for the records that one cluster has shown to clients. Unless a command or a restore
/// has rewound the partition:
///
/// 1. All reads and acknowledgements of an offset agree, and the log still has that record at the
///    end.
/// 2. A transaction is visible only after its producer has asked to commit it.
/// 3. The current leader serves no record that an accepted command has deleted.
public final class ReadsAgree {
  private final Explanations explanations;
  private final ClientHistory clients;
  private final Map<TopicPartition, TreeMap<Long, Write.Item>> logs = new LinkedHashMap<>();
  private long reads;

  ReadsAgree(Explanations explanations) {
    this.explanations = explanations;
    this.clients = explanations.model().clients;
  }

  public void onAcknowledged(TopicPartition partition, long offset, String value) {
    Write.Item item = clients.item(value);
    Write.Item before = log(partition).put(offset, item);
    if (item.partition().partition() != partition.partition()
        || (before != null && !before.equals(item))) {
      failUnlessRewound(partition, item + " is at offset " + offset + ", where " + before + " was");
    }
  }

  /// A record that `read_committed` returns.
  public void onRead(TopicPartition partition, long offset, String value) {
    reads++;
    onAcknowledged(partition, offset, value);
    checkCommitted(partition, clients.item(value));
  }

  public long reads() {
    return reads;
  }

  /// The end of the records that are known to be committed.
  public long committedEnd(TopicPartition partition) {
    return log(partition).isEmpty() ? 0 : log(partition).lastKey() + 1;
  }

  /// The offset below which accepted commands have deleted all records.
  public long trimmedBelow(TopicPartition partition) {
    return explanations
        .trims(partition)
        .filter(Attempt::isAccepted)
        .mapToLong(it -> it.step.options().number("offset"))
        .reduce(0, Math::max);
  }

  /// @param trimmedBelow as [#trimmedBelow] was when the request was sent
  public void checkServed(TopicPartition partition, long offset, long trimmedBelow) {
    if (offset < trimmedBelow) {
      failUnlessRewound(
          partition,
          "has offset " + offset + ", although all below " + trimmedBelow + " was deleted");
    }
  }

  void check(FinalState end, ClusterView view) {
    view.logs()
        .forEach((shared, log) -> {
          var partition =
              new TopicPartition(
                  end.program.topology().localName(view.name(), shared.topic()),
                  shared.partition());
          if (!end.program.topicNames().contains(shared.topic())
              || explanations.mayHaveRewound(partition, 0)) {
            return;
          }
          checkServed(partition, log.startOffset(), trimmedBelow(partition));
          Map<Long, Write.Item> stored = new HashMap<>();
          log.records().forEach(record -> stored.put(record.offset(), clients.item(record)));
          stored.values().forEach(item -> checkCommitted(partition, item));
          log(partition)
              .tailMap(log.startOffset())
              .forEach((offset, item) -> {
                Write.Item found = stored.get(offset);
                if (found == null ? !end.mayBeCompacted(shared.topic()) : !found.equals(item)) {
                  failUnlessRewound(
                      partition,
                      item + " was committed at offset " + offset + ", which has " + found);
                }
              });
        });
  }

  private void checkCommitted(TopicPartition partition, Write.Item item) {
    Write write = item.write();
    if (write.isTransaction() && (write.aborted || !write.committing)) {
      failUnlessRewound(
          partition,
          item + " is visible, but was " + (write.aborted ? "aborted" : "never committed"));
    }
  }

  private TreeMap<Long, Write.Item> log(TopicPartition partition) {
    return logs.computeIfAbsent(partition, _ -> new TreeMap<>());
  }

  private void failUnlessRewound(TopicPartition partition, String message) {
    if (!explanations.mayHaveRewound(partition, 0)) {
      throw new InvariantBroken(
              ReadsAgree.class, explanations.cluster() + " " + partition + ": " + message)
          .at(partition);
    }
  }
}
