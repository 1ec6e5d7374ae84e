package io.millrace.simulation.model;

import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.program.ClientKind;
import io.millrace.simulation.program.Program;
import io.millrace.simulation.program.Step;
import io.millrace.simulation.scenario.Topology;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// A record that a command has removed from all clusters returns from the trash, at its offset.
public final class RemovedRecordsReturn {
  private final Map<Write.Item, List<Removal>> expected = new LinkedHashMap<>();
  final TrashDamage damage = new TrashDamage();
  private @Nullable FinalState state;

  /// [Fate#RESTORED], which [#check] has yet to confirm, unless a command names the trash's copy.
  static Fate fate(FinalState end, Write.Item item, List<Removal> removals) {
    if (removals.stream().anyMatch(it -> isPurged(end, item, it))) {
      return Fate.PURGED;
    }

    return removals.stream()
            .anyMatch(it ->
                it.cause() instanceof Removal.UncleanElection election
                    && item.offset() < election.fromOffset())
        ? Fate.MARKER_LOST
        : Fate.RESTORED;
  }

  private static boolean isPurged(FinalState end, Write.Item item, Removal removal) {
    return end.operator
        .all("trash/purge")
        .anyMatch(it ->
            it.has("topic", removal.topic())
                && (it.isAt(item.write().cluster) || removal.isAt(it.step.cluster()))
                && Math.max(removal.sentNanos(), item.write().beganNanos)
                    < end.operator.doneNanos(it));
  }

  /// @param disks by node, the values of the step's topic when the command is sent
  public void onCommand(Step step, Map<Integer, Set<String>> disks) {
    damage.onCommand(step, disks);
  }

  /// @param disks by node, the values in its trash after the faults
  public void onTrash(String cluster, Map<Integer, Set<String>> disks) {
    damage.onTrash(cluster, disks);
  }

  void expect(FinalState end, Map<Write.Item, List<Removal>> removed) {
    state = end;
    expected.clear();
    expected.putAll(removed);
    expected.keySet().removeIf(item -> end.model.fates.get(item) != Fate.RESTORED);
  }

  public boolean isEmpty() {
    return expected.isEmpty();
  }

  /// Whether an event explains why the cluster cannot restore an entry of this topic.
  public boolean explainsFailure(String cluster, String topic, Errors error) {
    return state instanceof FinalState end
        && TrashDamage.explainsFailure(end, cluster, Topology.sharedName(topic), error);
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

  private Fate confirm(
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
    // The trash has the log as routine cleanup had left it.
    Predicate<Write.Item> returns =
        later -> restored.stream().anyMatch(log -> log.offsets().containsKey(later.value()));
    if (topic.isCompactedRoutinely()
        && end.isReplaced(item, Write.NEVER, returns, end.view(item.write().cluster))) {
      return Fate.REPLACED;
    }
    if (isAlmostExpired(end, item, removals)) {
      return Fate.EXPIRED;
    }
    if (restored.stream()
            .anyMatch(log ->
                log.stored().containsKey(item.value()) && !log.offsets().containsKey(item.value()))
        && end.operator.any(
            it -> wasIncomplete(end, item.write(), it) && abortsCopy(end, it, removals))) {
      return Fate.MARKER_LOST;
    }
    if (end.isUnlisted(item)
        && end.operator.hasUndoneTrashRestore(item.write().cluster, topic.name())) {
      return Fate.UNLISTED;
    }
    if (end.views().stream()
        .map(ClusterView::name)
        .filter(name ->
            name.equals(item.write().cluster) || removals.stream().anyMatch(it -> it.isAt(name)))
        .anyMatch(name -> damage.destroyed(end, item, removals, name))) {
      return Fate.TRASH_DESTROYED;
    }
    throw new InvariantBroken(RemovedRecordsReturn.class, item + " does not return from the trash")
        .at(item.partition());
  }

  /// The trash takes a removal for routine within a hundredth of the retention.
  private static boolean isAlmostExpired(FinalState end, Write.Item item, List<Removal> removals) {
    var settings = end.topic(item.write().topic()).settings();
    return settings.has("retention.ms")
        && settings.number("retention.ms") >= 0
        && removals.stream()
            .anyMatch(it ->
                end.faults.ageMs(
                        item.write(),
                        it.cause() instanceof Removal.Deletion
                            ? Math.min(end.nowNanos, it.untilNanos())
                            : end.nowNanos)
                    >= settings.number("retention.ms") * 0.99);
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
  /// transaction predates a deletion.
  private static boolean abortsCopy(FinalState end, Attempt command, List<Removal> removals) {
    if (!command.is("delete-topics")) {
      return command.is("trash/restore") || command.has("type", "unclean");
    }
    long doneNanos = end.operator.doneNanos(command);
    return removals.stream().anyMatch(it -> !(it.cause() instanceof Removal.Deletion))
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
