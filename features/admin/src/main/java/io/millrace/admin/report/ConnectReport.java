package io.millrace.admin.report;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.Operation;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.TopicPartition;

/// The state of Kafka Connect, from the status partitions and the groups of one broker.
///
/// @param activePartitions status partitions with a connector that should be running
/// @param topicsWithWorkers the status topics of worker groups that have members
/// @param otherWorkers whether there is also such a group whose status topic is unknown
/// @param runningCaptures the connectors that have a running task and a heartbeat topic
public record ConnectReport(
    List<ConnectFailure> failures,
    List<TopicPartition> activePartitions,
    List<String> topicsWithWorkers,
    boolean otherWorkers,
    List<String> runningCaptures,
    List<CaptureHeartbeat> heartbeats) {
  public static final ConnectReport EMPTY =
      new ConnectReport(List.of(), List.of(), List.of(), false);

  public static final Operation<Operation.NoParameters, ClusterReport<ConnectReport>> OPERATION =
      Operation.status(
          "connect-status",
          "Failed Kafka Connect connectors and tasks, and whether workers are running.",
          Operation.NoParameters.class,
          new TypeReference<>() {});

  /// A report without captures.
  public ConnectReport(
      List<ConnectFailure> failures,
      List<TopicPartition> activePartitions,
      List<String> topicsWithWorkers,
      boolean otherWorkers) {
    this(failures, activePartitions, topicsWithWorkers, otherWorkers, List.of(), List.of());
  }

  /// The prefix that `millrace connect start` gives to the internal topics of a worker group.
  public static String topicPrefix(String group) {
    return ConnectFailure.isStatusTopic(group + "-status") ? group : group + "-connect";
  }

  public ConnectReport restrictedTo(Predicate<String> topics, UnaryOperator<String> redact) {
    return new ConnectReport(
        failures.stream()
            .filter(it -> topics.test(it.statusPartition().topic()))
            .map(it -> it.redacted(redact))
            .toList(),
        activePartitions.stream().filter(it -> topics.test(it.topic())).toList(),
        topicsWithWorkers.stream().filter(topics).toList(),
        otherWorkers,
        runningCaptures.stream()
            .filter(it -> topics.test(it + CaptureHeartbeat.TOPIC_SUFFIX))
            .toList(),
        heartbeats.stream().filter(it -> topics.test(it.partition().topic())).toList());
  }
}
