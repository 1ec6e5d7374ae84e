package io.millrace.simulation.model;

import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.program.ClientKind;
import io.millrace.simulation.program.Program;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.Record;

/// The rules for a group with members in one cluster. Unless a command or a restore has changed the
/// group or rewound the partition:
///
/// 1. A partition has one owner in each generation, or member epoch of KIP-848.
/// 2. A new owner finds the last acknowledged commit, or one that has had no response. It never
///    finds an offset that no member has reached.
/// 3. In the end, consumers have committed every record.
/// 4. A group that had committed before its topic grew skips no record of an added partition,
///    unless the growth has given up on an unavailable coordinator.
///
/// An owner is identified by the generation in which it was assigned the partition.
public final class GroupsKeepCommits {
  private final Explanations explanations;
  private final Program.Client group;
  private final Map<TopicPartition, Offsets> partitions = new LinkedHashMap<>();
  private final Set<Integer> generations = new TreeSet<>();
  private long commits;
  private boolean committedBeforeGrowth;

  private record Commit(int generation, long offset) {}

  private static final class Offsets {
    final Map<Integer, String> owners = new TreeMap<>();
    final List<Commit> unanswered = new ArrayList<>();
    int generation = -1;
    long committed = -1;
    long reached;
  }

  GroupsKeepCommits(Explanations explanations, Program.Client group) {
    this.explanations = explanations;
    this.group = group;
  }

  public void onAssigned(String member, int generation, TopicPartition partition) {
    generations.add(generation);
    // As in Kafka, a group without members and offsets may expire, and repeat its generations.
    String other = commits == 0 ? null : of(partition).owners.putIfAbsent(generation, member);
    if (other != null && !other.equals(member)) {
      failUnlessChanged(
          partition, other + " and " + member + " own it in generation " + generation);
    }
  }

  /// The last offset that was acknowledged or found; -1 without one.
  public long committed(TopicPartition partition) {
    return of(partition).committed;
  }

  /// @param committed as [#committed] was when the request was sent
  public void onFound(int generation, TopicPartition partition, long offset, long committed) {
    Offsets known = of(partition);
    if (offset > known.reached
        || (offset < committed && known.unanswered.stream().noneMatch(it -> it.offset == offset))) {
      failUnlessChanged(
          partition,
          "found the offset "
              + offset
              + ", after reaching "
              + known.reached
              + " and committing "
              + committed);
    }
    if (generation >= known.generation) {
      known.generation = generation;
      // Without an earlier commit, offset 0 of an added partition is not stored.
      boolean provisional = offset == 0 && known.committed < 0 && !committedBeforeGrowth;
      known.committed = provisional ? known.committed : offset;
      known.unanswered.removeIf(it -> it.generation < generation);
    }
  }

  /// Consumers reset to the latest offset, as clients do by default. The initial partitions are
  /// exempt, because a group may start after their producers, and other rules expect all records.
  public boolean resetsToLatest(TopicPartition partition) {
    return group.kind() == ClientKind.CONSUMER
        && explanations.model().program.topics().stream()
            .anyMatch(
                it -> it.name().equals(group.topic()) && partition.partition() >= it.partitions());
  }

  /// An owner has found no committed offset, and starts at this one.
  public void onReset(TopicPartition partition, long offset) {
    if (committedBeforeGrowth
        && offset > 0
        && !explanations.mayHaveGrownWithoutCoordinator(group.topic())) {
      failUnlessChanged(
          partition, "skipped the offsets below " + offset + " of an added partition");
    }
  }

  /// The commit of a former owner must have no effect.
  public void onCommitting(int generation, TopicPartition partition, long offset) {
    Offsets known = of(partition);
    known.reached = Math.max(known.reached, offset);
    if (generation >= known.generation) {
      known.unanswered.add(new Commit(generation, offset));
    }
  }

  /// A response that says for certain whether the commit took effect.
  public void onResponse(int generation, TopicPartition partition, long offset, boolean accepted) {
    Offsets known = of(partition);
    known.unanswered.remove(new Commit(generation, offset));
    if (accepted) {
      commits++;
      committedBeforeGrowth = committedBeforeGrowth || !explanations.mayHaveGrown(group.topic());
      if (generation >= known.generation) {
        known.committed = offset;
      }
    }
  }

  public long commits() {
    return commits;
  }

  public long generations() {
    return generations.size();
  }

  void check(FinalState end, ClusterView view) {
    if (group.kind() != ClientKind.CONSUMER
        || !end.operator.isPrimary(view.name())
        || end.operator.blockedByCommand(group.topic())) {
      return;
    }
    // A running member does not notice partitions that were added later.
    for (int index = 0; index < end.topic(group.topic()).partitions(); index++) {
      var partition = new TopicPartition(group.topic(), index);
      List<Record> records = view.log(partition).records();
      long last = records.isEmpty() ? Long.MIN_VALUE : records.getLast().offset();
      if (committed(partition) <= last && !explanations.mayBeTrimmed(partition, last)) {
        failUnlessChanged(
            partition,
            "has committed " + committed(partition) + ", and the last record is at " + last);
      }
    }
  }

  private Offsets of(TopicPartition partition) {
    return partitions.computeIfAbsent(partition, _ -> new Offsets());
  }

  private void failUnlessChanged(TopicPartition partition, String message) {
    if (!explanations.mayHaveChanged(group, partition)) {
      throw new InvariantBroken(
              GroupsKeepCommits.class, group.name() + " " + partition + ": " + message)
          .at(partition);
    }
  }
}
