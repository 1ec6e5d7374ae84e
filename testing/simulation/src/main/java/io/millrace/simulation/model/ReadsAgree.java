package io.millrace.simulation.model;

import io.millrace.simulation.audit.InvariantBroken;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;

/// The rules for the records that one cluster has shown to clients. Only one of the [Rewinds]
/// excuses a record:
///
/// 1. All reads and acknowledgements of an offset agree, and the log still has that record at the
///    end.
/// 2. A transaction is visible only after its producer has asked to commit it.
/// 3. The current leader serves no record that an accepted command has deleted.
public final class ReadsAgree {
  private final Explanations explanations;
  private final ClientHistory clients;
  private final Rewinds rewinds;
  private final Map<TopicPartition, TreeMap<Long, Write.Item>> logs = new LinkedHashMap<>();
  private long reads;

  ReadsAgree(Explanations explanations) {
    this.explanations = explanations;
    this.clients = explanations.model().clients;
    this.rewinds = new Rewinds(explanations.model(), explanations.cluster());
  }

  public void onAcknowledged(TopicPartition partition, long offset, String value) {
    Write.Item item = clients.item(value);
    Write.Item before = log(partition).put(offset, item);
    if (item.partition().partition() != partition.partition()
        || (before != null && conflict(before, item, offset))) {
      fail(partition, item + " is at offset " + offset + ", where " + before + " was");
    }
  }

  /// A record that `read_committed` returns.
  public void onRead(TopicPartition partition, long offset, String value) {
    reads++;
    onAcknowledged(partition, offset, value);
    checkCommitted(partition, offset, clients.item(value));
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
    if (offset < trimmedBelow
        && explanations
            .trims(partition)
            .filter(it -> it.isAccepted() && it.step.options().number("offset") > offset)
            .anyMatch(it -> !rewinds.mayUndo(it, partition))) {
      fail(
          partition,
          "has offset " + offset + ", although all below " + trimmedBelow + " was deleted");
    }
  }

  void check(FinalState end, ClusterView view) {
    for (TopicPartition shared : view.logs().keySet()) {
      if (end.program.topicNames().contains(shared.topic())) {
        String topic = end.program.topology().localName(view.name(), shared.topic());
        check(end, new TopicPartition(topic, shared.partition()), view.log(shared));
      }
    }
  }

  private void check(FinalState end, TopicPartition partition, ClusterView.Contents log) {
    checkServed(partition, log.startOffset(), trimmedBelow(partition));
    SortedMap<Long, Write.Item> stored = new TreeMap<>();
    log.records().forEach(record -> stored.put(record.offset(), clients.item(record)));
    stored.forEach((offset, item) -> checkCommitted(partition, offset, item));
    // A mirror may be copying its log again. StatusIsTrue judges its end.
    long endOffset =
        end.operator.isPrimary(explanations.cluster()) ? Long.MAX_VALUE : log.endOffset();
    log(partition)
        .subMap(Math.min(log.startOffset(), endOffset), endOffset)
        .forEach((offset, item) -> {
          Write.Item found = stored.get(offset);
          if (found == null
              ? !mayBeCompacted(end, item, stored.tailMap(offset)) && !rewinds.name(item, offset)
              : conflict(item, found, offset)) {
            fail(partition, item + " was committed at offset " + offset + ", which has " + found);
          }
        });
  }

  /// A deposed leader or a remote segment can show the replaced record last.
  private boolean conflict(Write.Item one, Write.Item other, long offset) {
    return !one.equals(other) && !rewinds.name(one, offset) && !rewinds.name(other, offset);
  }

  /// A retry without idempotence replaces its own first copy.
  private boolean mayBeCompacted(FinalState end, Write.Item item, Map<Long, Write.Item> later) {
    return end.mayBeCompacted(item.write().topic())
        && (item.isTombstone()
            || clients.successors(item).findAny().isPresent()
            || later.containsValue(item));
  }

  private void checkCommitted(TopicPartition partition, long offset, Write.Item item) {
    Write write = item.write();
    if (write.isTransaction()
        && (write.aborted || !write.committing)
        && !rewinds.name(item, offset)) {
      fail(
          partition,
          item + " is visible, but was " + (write.aborted ? "aborted" : "never committed"));
    }
  }

  private TreeMap<Long, Write.Item> log(TopicPartition partition) {
    return logs.computeIfAbsent(partition, _ -> new TreeMap<>());
  }

  private void fail(TopicPartition partition, String message) {
    throw new InvariantBroken(
            ReadsAgree.class, explanations.cluster() + " " + partition + ": " + message)
        .at(partition);
  }
}
