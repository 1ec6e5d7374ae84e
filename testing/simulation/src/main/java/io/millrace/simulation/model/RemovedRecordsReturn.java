package io.millrace.simulation.model;

import io.millrace.admin.trash.TrashEntry;
import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.program.ClientKind;
import io.millrace.simulation.program.Program;
import io.millrace.simulation.scenario.Topology;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// A record that a command has removed from all clusters returns from the trash, at its offset.
public final class RemovedRecordsReturn {
  /// Damage only explains that copies are unreadable, incomplete or gone.
  private static final Set<Errors> ERRORS_OF_DAMAGE =
      EnumSet.of(
          Errors.KAFKA_STORAGE_ERROR,
          Errors.POLICY_VIOLATION,
          Errors.RESOURCE_NOT_FOUND,
          Errors.INVALID_CONFIG);

  private final Map<Write.Item, List<Removal>> expected = new LinkedHashMap<>();

  /// The expected records that may not return. The restores change the copies that show this.
  private final Map<Write.Item, Excuse> damaged = new HashMap<>();

  private @Nullable FinalState state;

  /// [Fate#RESTORED], which [#check] has yet to confirm, unless a command names the trash's copy.
  static Outcome fate(FinalState end, Write.Item item, List<Removal> removals) {
    var rule = new RemovalsAreCovered(end, item);
    if (removals.stream().anyMatch(it -> rule.isPurged(it, end.nowNanos))) {
      return Excuse.PURGED;
    }

    return removals.stream()
            .anyMatch(it ->
                it.cause() instanceof Removal.UncleanElection election
                    && item.offset() < election.fromOffset())
        ? Excuse.MARKER_LOST
        : Fate.RESTORED;
  }

  void expect(FinalState end, Map<Write.Item, List<Removal>> removed) {
    state = end;
    expected.clear();
    expected.putAll(removed);
    expected.keySet().removeIf(item -> end.model.fates.get(item) != Fate.RESTORED);
    damaged.clear();
    expected.forEach((item, removals) ->
        end.views().stream()
            .map(ClusterView::name)
            .filter(name ->
                name.equals(item.write().cluster)
                    || removals.stream().anyMatch(it -> it.isAt(name)))
            .flatMap(name -> Stream.ofNullable(damage(end, item, removals, name)))
            .findFirst()
            .ifPresent(excuse -> damaged.put(item, excuse)));
  }

  private static @Nullable Excuse damage(
      FinalState end, Write.Item item, List<Removal> removals, String cluster) {
    boolean unlisted =
        end.model.copies.isIn(item, CopyLedger.Place.STORE)
            && (end.unlistedNanos(item) != Write.NEVER
                || end.operator.hasUndoneCommand(
                    cluster, item.write().topic(), item.write().beganNanos));
    return unlisted
        ? Excuse.UNLISTED_REMOTE
        : new RemovalsAreCovered(end, item).damageIn(cluster, removals);
  }

  public boolean isEmpty() {
    return expected.isEmpty();
  }

  /// Whether the cluster may be unable to restore the entry, because one of its partitions has lost
  /// copies. The rules for its records still apply.
  public boolean explainsFailure(String cluster, TrashEntry entry, Errors error) {
    if (!(state instanceof FinalState end) || !ERRORS_OF_DAMAGE.contains(error)) {
      return false;
    }
    String topic = Topology.sharedName(entry.name());
    Set<TopicPartition> partitions =
        entry.partitions().stream()
            .map(it -> new TopicPartition(topic, it.partition().partition()))
            .collect(Collectors.toSet());
    boolean lacksSegments =
        end.faults
            .restores(cluster)
            .anyMatch(restore ->
                partitions.stream()
                    .anyMatch(it ->
                        end.faults.hasRemoteDeletionSince(cluster, it, restore.backupNanos())));
    long removedNanos =
        end.operator
            .all()
            .filter(it -> it.has("topic", topic))
            .mapToLong(it -> it.sentNanos)
            .min()
            .orElse(0);
    return end.model.excuses.grant(
        Excuse.FAILED_RESTORE,
        entry.id(),
        lacksSegments
            || end.faults
                .damages(cluster, 0, removedNanos)
                .anyMatch(it -> partitions.contains(it.partition())));
  }

  /// @param replicas for the leaders, and then for each follower, the partitions of all restored
  ///   topics in the same order
  public void check(List<List<ClusterView.Contents>> replicas) {
    if (state instanceof FinalState end) {
      for (List<ClusterView.Contents> restored : replicas.reversed()) {
        checkEqual(end, replicas.getFirst(), restored);
        expected.forEach(
            (item, removals) -> end.model.fates.put(item, confirm(end, item, removals, restored)));
      }
    }
  }

  /// The copies of a compacted topic differ, because its replicas have compacted independently.
  private static void checkEqual(
      FinalState end, List<ClusterView.Contents> leaders, List<ClusterView.Contents> followers) {
    for (int i = 0; i < leaders.size(); i++) {
      Map<String, Long> leader = leaders.get(i).offsets();
      Map<String, Long> follower = followers.get(i).offsets();
      for (String value : Utils.union(TreeSet::new, leader.keySet(), follower.keySet())) {
        Write.Item item = end.clients.item(value);
        if (!Objects.equals(leader.get(value), follower.get(value))
            && !end.mayBeCompacted(item.write().topic())) {
          throw new InvariantBroken(
                  RemovedRecordsReturn.class,
                  item + " differs between the replicas of its restored topic")
              .at(item.partition());
        }
      }
    }
  }

  private Outcome confirm(
      FinalState end,
      Write.Item item,
      List<Removal> removals,
      List<ClusterView.Contents> restored) {
    Program.SharedTopic topic = end.topic(item.write().topic());
    // Side topics have other offsets.
    boolean exact =
        item.offset() >= 0
            && item.write().producer.kind() != ClientKind.PLAIN
            && removals.stream().allMatch(it -> it.topic().equals(topic.name()));
    if (restored.stream()
        .anyMatch(log ->
            log.offsets().get(item.value()) instanceof Long offset
                && (!exact || offset == item.offset()))) {
      return Fate.RESTORED;
    }
    // The trash has the log as routine cleanup had left it, until it is evicted or damaged.
    Predicate<Write.Item> reachedTrash =
        later ->
            damaged.containsKey(later)
                || restored.stream().anyMatch(log -> log.offsets().containsKey(later.value()));
    if (topic.isCompactedRoutinely()
        && end.isReplaced(item, Write.NEVER, reachedTrash, end.view(item.write().cluster))) {
      return Excuse.REPLACED;
    }
    if (hasExpired(end, item, removals)) {
      return Excuse.EXPIRED;
    }
    if (restored.stream()
            .anyMatch(log ->
                log.stored().containsKey(item.value()) && !log.offsets().containsKey(item.value()))
        && end.operator.any(
            it -> wasIncomplete(end, item.write(), it) && abortsCopy(end, it, removals))) {
      return Excuse.MARKER_LOST;
    }
    if (end.isUnlisted(item)
        && end.operator.hasUndoneTrashRestore(item.write().cluster, topic.name())) {
      return Fate.UNLISTED;
    }
    if (damaged.get(item) instanceof Excuse excuse) {
      return excuse;
    }
    throw new InvariantBroken(RemovedRecordsReturn.class, item + " does not return from the trash")
        .at(item.partition());
  }

  /// A deleted topic expires nothing.
  private static boolean hasExpired(FinalState end, Write.Item item, List<Removal> removals) {
    long nanos =
        removals.stream()
            .mapToLong(it -> it.cause() instanceof Removal.Deletion ? it.untilNanos() : Write.NEVER)
            .reduce(0, Math::max);
    return end.covering(item, item.write().cluster, Math.min(end.nowNanos, nanos))
        .anyMatch(it -> it.isRoutine() && it.cause() instanceof Removal.Retention);
  }

  /// Whether the transaction may have lacked markers while the command took effect.
  private static boolean wasIncomplete(FinalState end, Write write, Attempt command) {
    return write.isTransaction()
        && command.has("topic", write.topic())
        && write.beganNanos < end.operator.doneNanos(command)
        && command.sentNanos < write.completedNanos;
  }

  /// A second topic aborts its copy of an open transaction. A deleted topic gets the markers of
  /// decided commits, but its earlier entries do not. A coordinator that lags in the metadata may
  /// send them to the next topic of that name, and `transaction.version` 0 does not store whether a
  /// transaction predates a deletion. Restored metadata does not know of the deletion at all.
  private static boolean abortsCopy(FinalState end, Attempt command, List<Removal> removals) {
    if (!command.is("delete-topics")) {
      return command.is("trash/restore") || command.has("type", "unclean");
    }
    long doneNanos = end.operator.doneNanos(command);
    return removals.stream().anyMatch(it -> !(it.cause() instanceof Removal.Deletion))
        || end.faults
            .restores(command.step.cluster())
            .anyMatch(it -> !it.wholeDisks() && it.undoes(command.acceptedNanos))
        || end.operator.any(it ->
            it.isAt(command.step.cluster())
                && it.sentNanos < doneNanos
                && ((it.has("feature", "transaction.version")
                        && it.step.options().integer("level") <= 0)
                    || (it.is("create-topics")
                        && it.has("topic", command.step.options().text("topic"))
                        && end.program.scenario().nodes() > 1)));
  }
}
