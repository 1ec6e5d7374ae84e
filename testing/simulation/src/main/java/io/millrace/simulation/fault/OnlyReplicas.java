package io.millrace.simulation.fault;

import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.program.Step;
import io.millrace.simulation.scenario.FaultKind;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.image.MetadataImage;

/// Keeps the faults that rely on other replicas away from a broker to which an operator moves a
/// partition's only one. A full ISR does not show that.
///
/// @param steps of this cluster, whose times count from `fromNanos`
public record OnlyReplicas(
    SimulatedCluster cluster, List<String> topics, List<Step> steps, long fromNanos) {

  /// Until the metadata shows the effect of a step.
  private static final long COMMAND_NANOS = 3 * Step.SECOND;

  /// Whether the fault could destroy committed records that no other broker has, now or by the time
  /// that its node has recovered.
  boolean areEndangeredBy(FaultKind kind, int broker, long nanos) {
    return cluster.size() > 1
        && destroysRecords(kind)
        && (hasOnlyReplica(broker)
            || steps.stream()
                .filter(it -> nanos < fromNanos + it.atNanos() + COMMAND_NANOS)
                .anyMatch(it ->
                    it.options().is("replicas", Integer.toString(broker))
                        || it.options().is("factor", "1")));
  }

  private boolean destroysRecords(FaultKind kind) {
    return switch (kind) {
      case POWER, REMOUNT, DISK_ERROR -> !cluster.writeCaching().isUnused();
      case DISK_LOSS, CORRUPT_JOURNAL, BIT_FLIP -> true;
      case RESTORE_DIRECTORY, RESTORE_NODE, MISSING_FILE, SHORT_FILE -> true;
      default -> false;
    };
  }

  private boolean hasOnlyReplica(int broker) {
    return cluster.image() instanceof MetadataImage image
        && topics.stream()
            .flatMap(name -> Stream.ofNullable(image.topics().getTopic(name)))
            .flatMap(topic -> topic.partitions().values().stream())
            .anyMatch(partition ->
                Arrays.stream(partition.replicas)
                    .filter(
                        id -> Arrays.stream(partition.removingReplicas).noneMatch(it -> it == id))
                    .allMatch(id -> id == broker));
  }
}
