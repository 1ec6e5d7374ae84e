package io.millrace.simulation.model;

import io.millrace.simulation.program.Step;
import io.millrace.simulation.scenario.FaultKind;
import io.millrace.simulation.scenario.FaultLog.Damage;
import io.millrace.simulation.scenario.FaultLog.Restore;
import io.millrace.simulation.scenario.Scenario;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Decides whether the damage that was seen on the disks explains a loss from the trash. A fault
/// that has destroyed nothing of a partition explains nothing.
final class TrashDamage {
  private static final Set<Errors> ERRORS_OF_DAMAGE =
      EnumSet.of(
          Errors.KAFKA_STORAGE_ERROR,
          Errors.POLICY_VIOLATION,
          Errors.RESOURCE_NOT_FOUND,
          Errors.INVALID_CONFIG);

  /// By node, the values of a step's topic when the command is sent.
  private final Map<Step, Map<Integer, Set<String>>> atCommands = new LinkedHashMap<>();

  /// By cluster and node, the values in the trash before the model first restores it.
  private final Map<String, Map<Integer, Set<String>>> atEnd = new TreeMap<>();

  void onCommand(Step step, Map<Integer, Set<String>> disks) {
    atCommands.put(step, disks);
  }

  void onTrash(String cluster, Map<Integer, Set<String>> disks) {
    atEnd.put(cluster, disks);
  }

  /// Each replica has its own trash, which is never copied again or merged with another. One
  /// replica may have missed the record, unless its disk had it at the command. A leader deletes
  /// the remote segments of its own trims with its entry, so damage while it leads suffices.
  boolean destroyed(FinalState end, Write.Item item, List<Removal> removals, String cluster) {
    Write write = item.write();
    Scenario scenario = end.program.scenario();
    Removal first = Collections.min(removals, Comparator.comparingLong(Removal::sentNanos));
    List<Damage> damages =
        end.faults
            .in(cluster)
            .filter(it ->
                write.beganNanos < it.untilNanos()
                    && first.sentNanos() < FaultHistory.recoveredNanos(it))
            .flatMap(it -> end.faults.damages(cluster, it))
            .filter(it ->
                it.partition().partition() == item.partition().partition()
                    && removals.stream()
                        .map(Removal::topic)
                        .anyMatch(it.partition().topic()::equals))
            .toList();
    List<Integer> reassignedSizes = reassignedSizes(end, item.partition(), cluster);
    boolean moved =
        !reassignedSizes.isEmpty()
            || end.faults.in(cluster).anyMatch(it -> it.kind() == FaultKind.MEMBERSHIP);
    if (end.isTiered(write.topic())
        && (end.faults.restores(cluster).anyMatch(it -> mayAffectTier(end, it, item))
            || (removals.stream().anyMatch(it -> !(it.cause() instanceof Removal.Deletion))
                && damages.stream().anyMatch(it -> end.faults.ledAt(cluster, it))))) {
      return true;
    }
    Set<Integer> damaged = damages.stream().map(Damage::node).collect(Collectors.toSet());
    int replicas = reassignedSizes.stream().reduce(scenario.replicas(), Math::min);
    // A reassignment deletes its replicas without the trash.
    Predicate<Integer> keeps = node -> !moved || has(atEnd.get(cluster), node, item);
    return damaged.size() >= Math.max(1, replicas - 1)
        && damages.stream().anyMatch(it -> mayReach(it, item))
        && (!first.isAt(cluster) || holders(first, item).filter(keeps).allMatch(damaged::contains));
  }

  /// A metadata restore affects the remote segments of a record only if it may have undone a
  /// command on its topic, or the creation of its partition.
  private static boolean mayAffectTier(FinalState end, Restore restore, Write.Item item) {
    Write write = item.write();
    return write.beganNanos < restore.restoreNanos()
        && (restore.wholeDisks()
            || end.unlistedNanos(item) != Write.NEVER
            || end.operator.any(
                it -> it.has("topic", write.topic()) && it.sentNanos < restore.restoreNanos()));
  }

  /// Whether the disks had a later record of the partition before the command, but not this one.
  boolean wasGoneBefore(FinalState end, Write.Item item, Removal removal) {
    Write write = item.write();
    if (!(removal.command() instanceof Attempt command)
        || !command.isAt(write.cluster)
        || item.isTombstone()
        || end.isTiered(write.topic())) {
      return false;
    }
    Map<Integer, Set<String>> disks = atCommands.getOrDefault(command.step, Map.of());
    Predicate<Write.Item> isStored =
        it -> disks.values().stream().anyMatch(values -> values.contains(it.value()));
    return !isStored.test(item)
        && end.clients.items.values().stream()
            .filter(it -> it.partition().equals(item.partition()))
            .filter(it -> write.completedNanos < it.write().beganNanos)
            .anyMatch(isStored);
  }

  /// A side topic has other offsets, and a transaction needs its later marker.
  private static boolean mayReach(Damage damage, Write.Item item) {
    Write write = item.write();
    return damage.fromOffset() <= item.offset()
        || item.offset() < 0
        || write.isTransaction()
        || !damage.partition().topic().equals(write.topic());
  }

  private static List<Integer> reassignedSizes(
      FinalState end, TopicPartition partition, String cluster) {
    return end.operator
        .all("alter-partition-reassignments", "replication-factor")
        .filter(it -> it.isAt(cluster) && it.names(partition))
        .map(it -> it.step.options())
        .map(it -> it.has("factor") ? it.integer("factor") : it.text("replicas").split(",").length)
        .toList();
  }

  /// The nodes that are known to have had the record before the removal.
  private Stream<Integer> holders(Removal removal, Write.Item item) {
    Map<Integer, Set<String>> disks =
        removal.command() instanceof Attempt command
                && item.write().completedNanos < command.sentNanos
            ? atCommands.getOrDefault(command.step, Map.of())
            : Map.of();
    return disks.keySet().stream().filter(node -> has(disks, node, item));
  }

  private static boolean has(@Nullable Map<Integer, Set<String>> disks, int node, Write.Item item) {
    return disks != null && disks.getOrDefault(node, Set.of()).contains(item.value());
  }

  /// Whether an event explains why an entry of this topic cannot be restored.
  ///
  /// A restored cluster may list remote segments that are deleted. Damage only explains that copies
  /// are unreadable, incomplete or gone.
  static boolean explainsFailure(FinalState end, String cluster, String topic, Errors error) {
    boolean tiered = end.program.topicNames().contains(topic) && end.isTiered(topic);
    return (tiered && end.faults.in(cluster).anyMatch(it -> it.kind().destroysCluster()))
        || (ERRORS_OF_DAMAGE.contains(error)
            && end.faults
                .in(cluster)
                .flatMap(it -> end.faults.damages(cluster, it))
                .anyMatch(it -> it.partition().topic().equals(topic)));
  }
}
