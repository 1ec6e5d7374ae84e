package io.millrace.admin.report;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.Operation;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// The origin of a broker's metadata, and the repairs that it records.
///
/// @param incarnationId of the cluster; empty until an active controller supports it
/// @param restores how often the metadata was restored
/// @param cleanupPaused whether retention and compaction wait for a confirmation of the last
///   restore
/// @param repair null if there is nothing to report
/// @param repairStartsInMs the next countdown of `repair`, by this broker's clock; -1 for none
/// @param unreportedBrokers see [RepairStatus#unreportedBrokers]
/// @param pausedCopies the new replicas of this broker that do not fit on their disk
/// @param emptyBroker whether this broker has no replica, although it could relieve the others
/// @param exceededLimits one line for each prefix that is beyond its limits; null before 0.9
public record MetadataStatus(
    String incarnationId,
    int restores,
    boolean cleanupPaused,
    List<UnlistedLog> unlistedLogs,
    @Nullable RepairStatus repair,
    long repairStartsInMs,
    List<Integer> unreportedBrokers,
    List<TopicPartition> pausedCopies,
    boolean emptyBroker,
    @Nullable List<String> exceededLimits) {
  public static final Operation<Operation.NoParameters, ClusterReport<MetadataStatus>> OPERATION =
      Operation.status(
          "metadata-status",
          "The cluster's incarnation id, restores of its metadata, logs that the restored metadata does not list, the repair of lost replicas, and prefixes beyond their limits.",
          Operation.NoParameters.class,
          new TypeReference<>() {});

  /// A `-stray` folder with records that restored metadata does not assign to the broker.
  public record UnlistedLog(TopicPartition partition, String folder) {}

  public MetadataStatus restrictedTo(Predicate<String> topics, UnaryOperator<String> redact) {
    return new MetadataStatus(
        incarnationId,
        restores,
        cleanupPaused,
        unlistedLogs.stream().filter(log -> topics.test(log.partition().topic())).toList(),
        repair,
        repairStartsInMs,
        unreportedBrokers,
        pausedCopies.stream().filter(it -> topics.test(it.topic())).toList(),
        emptyBroker,
        exceededLimits == null ? null : exceededLimits.stream().map(redact).toList());
  }
}
