package io.millrace.simulation.model;

import io.millrace.admin.link.LinkStatus;
import io.millrace.admin.link.LinkStatus.LinkedPartitionStatus;
import io.millrace.admin.plan.Risk;
import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.scenario.Topology;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/// A planned switch does not raise the log start of a topic without retention, unless its plan
/// names that loss. A mirror begins later than its source if a failover has undone a trim. The same
/// holds for the records of a compaction that a failover has undone.
final class SwitchesKeepEarlierRecords {
  private static final Set<String> RETENTION = Set.of("retention.ms", "retention.bytes");

  private record Start(String cluster, long offset, long askedNanos) {}

  /// The last that a primary has reported.
  private final Map<TopicPartition, Start> starts = new LinkedHashMap<>();

  void check(Model model, String cluster, long askedNanos, LinkStatus link) {
    if (!link.state().acceptsWrites() || !link.writable()) {
      return;
    }
    for (LinkedPartitionStatus log :
        link.topics().stream().flatMap(it -> it.partitions().stream()).toList()) {
      if (log.startOffset() instanceof Long offset
          && starts.put(log.id(), new Start(cluster, offset, askedNanos)) instanceof Start former
          && !former.cluster.equals(cluster)
          && former.offset < offset
          && isPromisedSafe(model.operator, cluster, former.askedNanos)
          && !mayHaveRisen(model, Topology.sharedName(log.topic()), former.askedNanos)) {
        throw new InvariantBroken(
            SwitchesKeepEarlierRecords.class,
            "the switch to %s has raised the start of %s from %s to %s"
                .formatted(cluster, log.id(), former.offset, offset));
      }
    }
  }

  /// For a record that a primary lacks because of these removals, while another cluster has it.
  static void checkMirrored(OperatorHistory operator, Write.Item item, List<Removal> removals) {
    String cluster = item.write().cluster;
    if (removals.size() == 1
        && removals.getFirst().cause() instanceof Removal.Compaction
        && removals.getFirst().command() instanceof Attempt command
        && command.isAt(cluster)
        && command.settingKey().equals("cleanup.policy")
        && operator.isPrimary(cluster)
        && operator.any(it ->
            it.isFailover()
                && 0 < it.safeBeforeNanos
                && it.safeBeforeNanos < command.sentNanos
                && command.acceptedNanos < it.sentNanos
                && isPromisedSafe(operator, cluster, it.sentNanos))) {
      throw new InvariantBroken(
              SwitchesKeepEarlierRecords.class,
              "the switch to %s has lost %s, which the failover had kept".formatted(cluster, item))
          .at(item.partition());
    }
  }

  private static boolean isPromisedSafe(OperatorHistory operator, String cluster, long sinceNanos) {
    List<Attempt> switches =
        operator.switches().stream()
            .filter(it -> it.isAt(cluster) && it.healedNanos > sinceNanos)
            .toList();
    return operator.followedRunbook()
        && !switches.isEmpty()
        && switches.stream()
            .noneMatch(it -> it.isFailover() || it.warnedOf(Risk.Kind.LOSES_RECORDS));
  }

  private static boolean mayHaveRisen(Model model, String topic, long sinceNanos) {
    OperatorHistory operator = model.operator;
    return operator.replaced(topic)
        || model.program.topics().stream()
            .anyMatch(it -> it.name().equals(topic) && it.settings().has("retention.ms"))
        || operator.any(it -> it.configures(topic) && RETENTION.contains(it.settingKey()))
        || operator
            .all("delete-records")
            .anyMatch(it -> it.has("topic", topic) && it.respondedNanos > sinceNanos);
  }
}
