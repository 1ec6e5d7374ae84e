package io.millrace.acceptance.differential;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData.TopicPartitions;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.DeleteRecordsRequest;

/// The steps of an operator: topics, settings, trims and reassignments.
record Administration(Comparison comparison, Choices choices) {
  private static final List<List<Integer>> ASSIGNMENTS =
      List.of(List.of(1), List.of(2), List.of(1, 2), List.of(2, 1));
  private static final List<List<Integer>> INVALID_ASSIGNMENTS =
      List.of(List.of(), List.of(3), List.of(1, 1));

  /// Each key is followed by its values, of which the last is invalid.
  private static final List<List<String>> SETTINGS =
      List.of(
          List.of("compression.type", "uncompressed", "gzip", "snappy", "lz4", "zstd", "none"),
          List.of("message.timestamp.type", "LogAppendTime", "CreateTime", "createtime"),
          List.of("cleanup.policy", "compact", "delete", "compact, delete", "", "remove"),
          List.of("max.message.bytes", "1000", "100000", "-1"),
          List.of("message.timestamp.before.max.ms", "86400000", "9000000000000", "-1"),
          List.of("min.insync.replicas", "1", "2", "3", "0"),
          List.of("index.interval.bytes", "0", "200", "4k"),
          List.of("segment.ms", "10", "60000", "0"),
          List.of("segment.bytes", "1048576", "1000"),
          List.of("flush.messages", "1", "5", "0"),
          List.of("retention.bytes", "-1", "1000000000", "1GB"),
          List.of("retention.hours", "1"));

  List<Partition> createTopic(String name, int partitions, Map<String, String> settings) {
    int replicas = choices.between(1, 2);
    List<List<Integer>> options = ASSIGNMENTS.stream().filter(it -> it.size() == replicas).toList();
    List<List<Integer>> assignment =
        IntStream.range(0, partitions).mapToObj(_ -> choices.of(options)).toList();
    change(Requests.createTopic(name, assignment, settings), 4);
    List<Partition> created =
        IntStream.range(0, partitions).mapToObj(index -> new Partition(name, index)).toList();
    created.forEach(partition -> partition.refresh(comparison));
    return created;
  }

  void deleteTopics(List<String> names) {
    change(new DeleteTopicsRequestData().setTopicNames(names).setTimeoutMs(Requests.TIMEOUT_MS), 5);
  }

  void changeSetting(Partition partition) {
    List<String> setting = choices.of(SETTINGS);
    String value = choices.of(setting.subList(1, setting.size()));
    OpType operation = choices.oneIn(3) ? choices.of(List.of(OpType.values())) : OpType.SET;
    var change = Requests.change(operation, setting.getFirst(), value);
    change(Requests.alterConfigs(partition.topic, change).setValidateOnly(choices.oneIn(10)), 1);
    var request = Requests.describeConfigs(partition.topic, null).setIncludeSynonyms(true);
    int version = choices.version(ApiKeys.DESCRIBE_CONFIGS, 1);
    comparison.check(
        "describe v" + version + " " + partition.topic,
        cluster -> cluster.send(partition.leader, request, version));
  }

  void trim(Partition partition) {
    long offset =
        choices.oneIn(8) ? DeleteRecordsRequest.HIGH_WATERMARK : choices.offset(partition);
    trim(partition, offset, choices.broker(partition));
  }

  /// Trims marker by marker, until none depends on trimmed batches. No transaction may be open.
  void trimRestOfTransactions(Partition partition) {
    partition
        .markerAfterTrim(Fetch.all(partition).batches(comparison.kafka()))
        .ifPresent(marker -> {
          var allowTrim = Requests.change(OpType.SET, "cleanup.policy", "delete");
          change(Requests.alterConfigs(partition.topic, allowTrim), 1, partition.leader);
          assertThat(trim(partition, marker.nextOffset(), partition.leader)).isEqualTo(Errors.NONE);
          trimRestOfTransactions(partition);
        });
  }

  private Errors trim(Partition partition, long offset, int broker) {
    var target = new DeleteRecordsPartition().setPartitionIndex(partition.index).setOffset(offset);
    var topic = new DeleteRecordsTopic().setName(partition.topic).setPartitions(List.of(target));
    var request =
        new DeleteRecordsRequestData().setTopics(List.of(topic)).setTimeoutMs(Requests.TIMEOUT_MS);
    List<RecordBatch> batches = Fetch.all(partition).batches(comparison.kafka());
    JsonNode response =
        comparison.check(
            "trim at %d %s to %d".formatted(broker, partition, offset),
            cluster -> cluster.send(broker, request, 2));
    if (Normalizer.error(response) == Errors.NONE) {
      partition.onTrimmed(response.findPath("lowWatermark").asLong(), batches);
    }
    return Normalizer.error(response);
  }

  void reassign(Partition partition) {
    List<Integer> replicas = choices.of(choices.oneIn(8) ? INVALID_ASSIGNMENTS : ASSIGNMENTS);
    boolean cancel = choices.oneIn(15);
    var target =
        new ReassignablePartition()
            .setPartitionIndex(partition.index)
            .setReplicas(cancel ? null : replicas);
    var topic = new ReassignableTopic().setName(partition.topic).setPartitions(List.of(target));
    change(
        new AlterPartitionReassignmentsRequestData()
            .setAllowReplicationFactorChange(!choices.oneIn(8))
            .setTopics(List.of(topic)),
        1);
    comparison.onBoth(cluster -> {
      Cluster.await(
          "the reassignment is complete",
          () -> cluster.send(1, new ListPartitionReassignmentsRequestData(), 0),
          response -> response.path("topics").isEmpty());
      cluster.awaitMetadata();
    });
    partition.refresh(comparison);
    if (choices.oneIn(2)) {
      electPreferredLeader(partition);
    }
  }

  private void electPreferredLeader(Partition partition) {
    var request = new ElectLeadersRequestData();
    request
        .topicPartitions()
        .add(
            new TopicPartitions()
                .setTopic(partition.topic)
                .setPartitions(List.of(partition.index)));
    change(request, 2);
    partition.refresh(comparison);
  }

  /// Sends a request that any broker forwards to the controller, and waits for its effect.
  void change(ApiMessage request, int version) {
    change(request, version, choices.of(Cluster.BROKERS));
  }

  private void change(ApiMessage request, int version, int broker) {
    comparison.check(request.toString(), cluster -> cluster.send(broker, request, version));
    comparison.onBoth(Cluster::awaitMetadata);
  }
}
