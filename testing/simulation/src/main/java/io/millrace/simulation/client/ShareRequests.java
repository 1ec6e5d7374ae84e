package io.millrace.simulation.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/// Builds and reads the messages of a simulated queue.
public final class ShareRequests {
  public static final String JOBS = "jobs";
  public static final int PARTITIONS = 2;
  public static final String LETTERS = "dlq.jobs";
  public static final String GROUP = "mail:workers";

  /// An acquired record.
  public record Delivery(int partition, long offset, int count, String value) {}

  private ShareRequests() {}

  /// A fetch of one partition, with a strict record limit.
  public static ShareFetchRequestData fetch(
      String member, int epoch, Uuid topicId, int partition, int maxRecords) {
    var request =
        new ShareFetchRequestData()
            .setGroupId(GROUP)
            .setMemberId(member)
            .setShareSessionEpoch(epoch)
            .setMaxWaitMs(200)
            .setMaxRecords(maxRecords)
            .setShareAcquireMode((byte) 1);
    var topic = new ShareFetchRequestData.FetchTopic().setTopicId(topicId);
    topic.partitions().add(new ShareFetchRequestData.FetchPartition().setPartitionIndex(partition));
    request.topics().add(topic);
    return request;
  }

  /// Adds an acknowledgement to a fetch.
  public static void acknowledge(
      ShareFetchRequestData request, int index, long offset, AcknowledgeType type) {
    var partitions = request.topics().iterator().next().partitions();
    if (partitions.find(index) == null) {
      partitions.add(new ShareFetchRequestData.FetchPartition().setPartitionIndex(index));
    }
    partitions
        .find(index)
        .acknowledgementBatches()
        .add(
            new ShareFetchRequestData.AcknowledgementBatch()
                .setFirstOffset(offset)
                .setLastOffset(offset)
                .setAcknowledgeTypes(List.of(type.id)));
    if (type == AcknowledgeType.RENEW) {
      request.setIsRenewAck(true).setMaxWaitMs(0).setMaxBytes(0).setMaxRecords(0);
    }
  }

  public static List<ShareFetchResponseData.PartitionData> partitions(
      ShareFetchResponseData response) {
    return response.responses().stream().flatMap(topic -> topic.partitions().stream()).toList();
  }

  /// Omits batches with a wrong checksum, whose locks then expire.
  public static List<Delivery> deliveries(ShareFetchResponseData response) {
    List<Delivery> deliveries = new ArrayList<>();
    for (var partition : partitions(response)) {
      for (RecordBatch batch : Requests.validBatches(partition.records())) {
        for (Record record : batch) {
          for (var range : partition.acquiredRecords()) {
            if (range.firstOffset() <= record.offset() && record.offset() <= range.lastOffset()) {
              deliveries.add(
                  new Delivery(
                      partition.partitionIndex(),
                      record.offset(),
                      range.deliveryCount(),
                      value(record)));
            }
          }
        }
      }
    }
    return deliveries;
  }

  public static String value(Record record) {
    return record.hasValue() ? Utils.utf8(record.value()) : "";
  }

  public static SimpleRecord[] records(List<String> values, long nowMs) {
    return values.stream()
        .map(it -> new SimpleRecord(nowMs, it.getBytes(UTF_8)))
        .toArray(SimpleRecord[]::new);
  }

  /// @param settings each `key=value`
  public static IncrementalAlterConfigsRequestData configure(
      ConfigResource.Type type, String name, String... settings) {
    var resource = new AlterConfigsResource().setResourceType(type.id()).setResourceName(name);
    for (String setting : settings) {
      String[] parts = setting.split("=", 2);
      resource.configs().add(new AlterableConfig().setName(parts[0]).setValue(parts[1]));
    }
    var request = new IncrementalAlterConfigsRequestData();
    request.resources().add(resource);
    return request;
  }

  public static AlterShareGroupOffsetsRequestData reset(
      String group, TopicPartition id, long offset) {
    var partition =
        new AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition()
            .setPartitionIndex(id.partition())
            .setStartOffset(offset);
    var request = new AlterShareGroupOffsetsRequestData().setGroupId(group);
    request
        .topics()
        .add(
            new AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic()
                .setTopicName(id.topic())
                .setPartitions(List.of(partition)));
    return request;
  }

  public static DescribeShareGroupOffsetsRequestData describeOffsets() {
    return new DescribeShareGroupOffsetsRequestData()
        .setGroups(
            List.of(
                new DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup()
                    .setGroupId(GROUP)
                    .setTopics(null)));
  }

  /// The lag of each partition; -1 if unknown.
  public static List<Long> lags(DescribeShareGroupOffsetsResponseData response) {
    return response.groups().getFirst().topics().stream()
        .flatMap(topic -> topic.partitions().stream())
        .map(it -> it.errorCode() == 0 ? it.lag() : -1)
        .toList();
  }
}
