package io.millrace.simulation.model;

import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.program.ClientKind;
import io.millrace.simulation.program.Program;
import io.millrace.simulation.program.Step;
import io.millrace.simulation.scenario.FaultKind;
import io.millrace.simulation.scenario.FaultLog.Injection;
import io.millrace.simulation.scenario.Scenario;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A record that a command has removed from all clusters returns from the trash, at its offset.
public final class RemovedRecordsReturn {
  private final Map<Write.Item, List<Removal>> expected = new LinkedHashMap<>();
  private final Map<Step, List<Set<String>>> copies = new LinkedHashMap<>();
  private @Nullable FinalState state;

  /// [Fate#RESTORED], which [#check] has yet to confirm, unless an event names the trash's copy.
  static Fate fate(FinalState end, Write.Item item, List<Removal> removals) {
    if (removals.stream().anyMatch(it -> isPurged(end, item, it))) {
      return Fate.PURGED;
    }
    if (end.views().stream()
        .map(ClusterView::name)
        .filter(name ->
            name.equals(item.write().cluster) || removals.stream().anyMatch(it -> it.isAt(name)))
        .anyMatch(name -> isDestroyed(end, item, removals, name))) {
      return Fate.TRASH_DESTROYED;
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

  /// Each replica has its own trash, which is never copied again. One replica may have missed the
  /// record, unless its disk had it at the command. Trimmed remote segments stay only while a
  /// replica with their entry leads, so one damaged leader suffices.
  private static boolean isDestroyed(
      FinalState end, Write.Item item, List<Removal> removals, String cluster) {
    Write write = item.write();
    Scenario scenario = end.program.scenario();
    Removal first = Collections.min(removals, Comparator.comparingLong(Removal::sentNanos));
    List<Injection> faults =
        end.faults
            .in(cluster)
            .filter(it ->
                it.kind().destroysFiles(scenario.durability())
                    && write.beganNanos < it.untilNanos()
                    && first.sentNanos() < FaultHistory.recoveredNanos(it))
            .toList();
    List<Integer> reassignedSizes =
        end.operator
            .all("alter-partition-reassignments")
            .filter(it ->
                it.isAt(cluster)
                    && it.has("topic", write.topic())
                    && it.step.options().integer("partition") == item.partition().partition())
            .map(it -> it.step.options().text("replicas").split(",").length)
            .toList();
    boolean moved =
        !reassignedSizes.isEmpty()
            || end.faults.in(cluster).anyMatch(it -> it.kind() == FaultKind.MEMBERSHIP);
    if (end.isTiered(write.topic())
        && (end.faults.restores(cluster).anyMatch(it -> write.beganNanos < it.restoreNanos())
            || (removals.stream().anyMatch(it -> !(it.cause() instanceof Removal.Deletion))
                && faults.stream()
                    .anyMatch(
                        it -> moved || end.faults.hasLedSince(cluster, it, item.partition()))))) {
      return true;
    }
    Set<Integer> damaged = faults.stream().map(it -> it.fault().node()).collect(Collectors.toSet());
    int replicas = reassignedSizes.stream().reduce(scenario.replicas(), Math::min);
    return damaged.size() >= Math.max(1, replicas - 1)
        && (moved
            || !first.isAt(cluster)
            || damaged.containsAll(end.model.trash.holders(first, item)));
  }

  /// @param disks by node index, the values of the step's topic when the command is sent
  public void onCommand(Step step, List<Set<String>> disks) {
    copies.put(step, disks);
  }

  /// The nodes that are known to have had the record before the removal.
  private List<Integer> holders(Removal removal, Write.Item item) {
    List<Set<String>> disks =
        removal.command() instanceof Attempt command
                && item.write().completedNanos < command.sentNanos
            ? copies.getOrDefault(command.step, List.of())
            : List.of();
    return IntStream.range(0, disks.size())
        .filter(node -> disks.get(node).contains(item.value()))
        .boxed()
        .toList();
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

  /// Whether a fault may have left entries that cannot be restored. A follower whose clock is
  /// behind takes routine retention for a trim, and its leader does not keep those remote segments.
  public boolean mayHaveDamagedEntries() {
    return state instanceof FinalState end
        && end.faults
            .all()
            .anyMatch(it ->
                it.kind().destroysCluster()
                    || it.kind().destroysFiles(end.program.scenario().durability())
                    || (it.kind() == FaultKind.CLOCK_JUMP
                        && end.program.topics().stream().anyMatch(Program.SharedTopic::isTiered)));
  }

  /// @param restored the partitions of all restored topics
  public void check(List<ClusterView.Contents> restored) {
    if (state instanceof FinalState end) {
      expected.forEach(
          (item, removals) -> end.model.fates.put(item, confirm(end, item, removals, restored)));
    }
  }

  private static Fate confirm(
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
    if (topic.isCompacted()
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
