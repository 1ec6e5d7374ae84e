package io.millrace.management;

import io.millrace.admin.report.CaptureHeartbeat;
import io.millrace.admin.report.ConnectFailure;
import io.millrace.admin.report.ConnectReport;
import io.millrace.coordination.group.GroupSummary;
import io.millrace.management.lag.GroupReports;
import io.millrace.replication.Partitions;
import io.millrace.replication.hosted.HostedTopic;
import io.millrace.replication.partition.Partition;
import io.millrace.runtime.Clock;
import io.millrace.spi.management.OperationRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.image.MetadataImage;

/// Serves `connect-status` and `connect-failures` from the partitions of Connect's status topics
/// that this broker leads, and the groups that it coordinates. The broker never calls a worker,
/// whose REST port may be on another host's loopback.
public record ConnectReports(
    Partitions partitions,
    GroupReports groups,
    Supplier<MetadataImage> image,
    Executor workers,
    Clock clock) {
  private static final int MAX_FAILURES = 1_000;

  public void register(OperationRegistry registry) {
    registry.perBroker(
        ConnectFailure.OPERATION,
        _ -> report().thenApply(ConnectReport::failures),
        (context, rows) ->
            rows.stream()
                .filter(it -> context.seesTopic(it.statusPartition().topic()))
                .map(it -> it.redacted(context::redact))
                .toList());
    registry.perBroker(
        ConnectReport.OPERATION,
        _ -> report(),
        (context, report) -> report.restrictedTo(context::seesTopic, context::redact));
  }

  private CompletionStage<ConnectReport> report() {
    List<String> topics =
        image.get().topics().topicsByName().keySet().stream()
            .filter(this::isStatusTopic)
            .sorted()
            .toList();
    return topics.isEmpty()
        ? CompletableFuture.completedFuture(ConnectReport.EMPTY)
        : groups
            .listAll()
            .thenApply(ConnectReports::statusTopics)
            .thenApplyAsync(expected -> scan(topics, expected), workers);
  }

  private static List<String> statusTopics(List<GroupSummary> groups) {
    return groups.stream()
        .filter(it -> it.hasMembers() && it.listing().protocolType().equals("connect"))
        .map(it -> ConnectReport.topicPrefix(it.listing().groupId()) + "-status")
        .toList();
  }

  /// @param expected the default status topic of each worker group that has members
  private ConnectReport scan(List<String> topics, List<String> expected) {
    List<ConnectFailure> failures = new ArrayList<>();
    List<TopicPartition> active = new ArrayList<>();
    List<String> captures = new ArrayList<>();
    Set<String> existing = image.get().topics().topicsByName().keySet();
    for (Partition partition : led(topics)) {
      var scan = new ConnectStatusScan(partition);
      scan.run().stream().limit(MAX_FAILURES - (long) failures.size()).forEach(failures::add);
      if (scan.hasActiveConnectors()) {
        active.add(partition.topicPartition());
      }
      scan.runningConnectors().stream()
          .filter(name -> existing.contains(name + CaptureHeartbeat.TOPIC_SUFFIX))
          .forEach(captures::add);
    }
    List<CaptureHeartbeat> heartbeats =
        led(
                existing.stream()
                    .filter(name -> name.endsWith(CaptureHeartbeat.TOPIC_SUFFIX))
                    .sorted()
                    .toList())
            .stream()
            .filter(partition -> partition.highWatermark() > 0)
            .map(partition -> HeartbeatScan.latest(partition, clock.wallMs()))
            .toList();
    return new ConnectReport(
        failures,
        active,
        topics.stream().filter(expected::contains).toList(),
        !topics.containsAll(expected),
        captures,
        heartbeats);
  }

  private List<Partition> led(List<String> topics) {
    List<Partition> led = new ArrayList<>();
    for (String name : topics) {
      HostedTopic topic = partitions.table().topic(name);
      for (int i = 0; topic != null && i < topic.bound(); i++) {
        Partition partition = topic.partition(i);
        if (partition != null && partition.isLeader()) {
          led.add(partition);
        }
      }
    }
    return led;
  }

  private boolean isStatusTopic(String name) {
    return ConnectFailure.isStatusTopic(name)
        && TopicConfig.CLEANUP_POLICY_COMPACT.equals(
            image
                .get()
                .configs()
                .configProperties(new ConfigResource(ConfigResource.Type.TOPIC, name))
                .getProperty(TopicConfig.CLEANUP_POLICY_CONFIG));
  }
}
