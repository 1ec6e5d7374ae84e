package io.millrace.management;

import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.health.Diagnosis;
import io.millrace.security.Caller;
import io.millrace.spi.management.BrokerFanOut;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.admin.ReplicaInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// Asks all brokers for their log directories. It uses Kafka's DescribeLogDirs, so that a broker of
/// an earlier release does not appear unresponsive during an upgrade. Thread-safe.
public record DirectoryProbe(LocalApis apis, BrokerFanOut brokers) {

  public static final int TIMEOUT_MS = 4_000;

  /// By broker and path. A broker that does not respond is missing. Replicas are listed only for a
  /// broker with a full disk, because the list is long.
  public CompletableFuture<Map<Integer, Map<String, LogDirDescription>>> directories(
      Caller caller) {
    return brokers
        .collect(broker ->
            describe(caller, broker, false)
                .thenCompose(found ->
                    Diagnosis.hasFullDisk(found)
                        ? describe(caller, broker, true)
                        : CompletableFuture.completedFuture(found)))
        .thenApply(ClusterReport::brokers);
  }

  private CompletionStage<Map<String, LogDirDescription>> describe(
      Caller caller, int broker, boolean withReplicas) {
    var request = new DescribeLogDirsRequestData();
    if (withReplicas) {
      request.setTopics(null);
    }
    var response =
        brokers.isSelf(broker)
            ? apis.call(caller.asking(ApiKeys.DESCRIBE_LOG_DIRS), request)
            : brokers.send(broker, request);
    return response.thenApply(it -> byPath((DescribeLogDirsResponseData) it));
  }

  private static Map<String, LogDirDescription> byPath(DescribeLogDirsResponseData response) {
    Map<String, LogDirDescription> byPath = new LinkedHashMap<>();
    for (var directory : response.results()) {
      Map<TopicPartition, ReplicaInfo> replicas = new LinkedHashMap<>();
      for (var topic : directory.topics()) {
        for (var replica : topic.partitions()) {
          replicas.put(
              new TopicPartition(topic.name(), replica.partitionIndex()),
              new ReplicaInfo(replica.partitionSize(), replica.offsetLag(), replica.isFutureKey()));
        }
      }
      byPath.put(
          directory.logDir(),
          new LogDirDescription(
              Errors.forCode(directory.errorCode()).exception(),
              replicas,
              directory.totalBytes(),
              directory.usableBytes(),
              directory.isCordoned()));
    }
    return byPath;
  }
}
