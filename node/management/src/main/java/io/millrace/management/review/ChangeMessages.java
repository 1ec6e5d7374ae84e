package io.millrace.management.review;

import io.millrace.admin.change.Change;
import io.millrace.admin.change.Change.AddPartitions;
import io.millrace.admin.change.Change.Configure;
import io.millrace.admin.change.Change.DeleteGroup;
import io.millrace.admin.change.Change.DeleteOffsets;
import io.millrace.admin.change.Change.ElectUnclean;
import io.millrace.admin.change.Change.Reassign;
import io.millrace.admin.change.Change.ResetOffsets;
import io.millrace.admin.change.Change.SetFeature;
import io.millrace.admin.change.Change.Trim;
import io.millrace.admin.config.ConfigChange;
import io.millrace.peer.GroupOffsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData.DeleteShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData.FeatureUpdateKey;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.ElectLeadersRequest;
import org.apache.kafka.common.requests.IncrementalAlterConfigsRequest;
import org.apache.kafka.image.TopicImage;

/// Builds the Kafka requests that apply changes.
final class ChangeMessages {
  /// Below the time limit of an operation.
  private static final int TIMEOUT_MS = 15_000;

  private ChangeMessages() {}

  static ApiMessage delete(Uuid topic) {
    return new DeleteTopicsRequestData()
        .setTimeoutMs(TIMEOUT_MS)
        .setTopics(List.of(new DeleteTopicState().setTopicId(topic)));
  }

  static ApiMessage trim(Trim change) {
    var topic = new DeleteRecordsTopic().setName(change.topic());
    change
        .offsets()
        .forEach((index, offset) ->
            topic
                .partitions()
                .add(new DeleteRecordsPartition().setPartitionIndex(index).setOffset(offset)));
    return new DeleteRecordsRequestData().setTimeoutMs(TIMEOUT_MS).setTopics(List.of(topic));
  }

  static ApiMessage addPartitions(AddPartitions change) {
    var request = new CreatePartitionsRequestData().setTimeoutMs(TIMEOUT_MS);
    request
        .topics()
        .add(
            new CreatePartitionsTopic()
                .setName(change.topic())
                .setCount(change.count())
                .setAssignments(null));
    return request;
  }

  static ApiMessage elect(ElectUnclean change) {
    return new ElectLeadersRequest.Builder(
            ElectionType.UNCLEAN,
            change.partitions().stream().map(it -> new TopicPartition(change.topic(), it)).toList(),
            TIMEOUT_MS)
        .build()
        .data();
  }

  static ApiMessage reassign(Reassign change) {
    var topic = new ReassignableTopic().setName(change.topic());
    change
        .replicas()
        .forEach((index, replicas) ->
            topic
                .partitions()
                .add(new ReassignablePartition().setPartitionIndex(index).setReplicas(replicas)));
    return new AlterPartitionReassignmentsRequestData()
        .setTimeoutMs(TIMEOUT_MS)
        .setTopics(List.of(topic));
  }

  /// A safe downgrade also permits an upgrade.
  static ApiMessage setFeature(SetFeature change) {
    var request = new UpdateFeaturesRequestData().setTimeoutMs(TIMEOUT_MS);
    request
        .featureUpdates()
        .add(
            new FeatureUpdateKey()
                .setFeature(change.feature())
                .setMaxVersionLevel(change.level())
                .setUpgradeType(FeatureUpdate.UpgradeType.SAFE_DOWNGRADE.code()));
    return request;
  }

  static ApiMessage configure(Configure change, boolean validateOnly) {
    List<AlterConfigOp> operations = new ArrayList<>();
    change.set().forEach((key, value) -> operations.add(ConfigChange.operation(key, value)));
    change.unset().forEach(key -> operations.add(ConfigChange.operation(key, null)));
    return new IncrementalAlterConfigsRequest.Builder(
            List.of(change.resource()), Map.of(change.resource(), operations), validateOnly)
        .build()
        .data();
  }

  static ApiMessage offsets(
      Change.OfGroup change, boolean share, Function<String, TopicImage> topics) {
    return switch (change) {
      case DeleteGroup(String group) ->
          new DeleteGroupsRequestData().setGroupsNames(List.of(group));
      case ResetOffsets reset ->
          share
              ? GroupOffsets.resetShareGroup(reset.group(), reset.offsets())
              : commit(reset, topics);
      case DeleteOffsets deletion ->
          share
              ? new DeleteShareGroupOffsetsRequestData()
                  .setGroupId(deletion.group())
                  .setTopics(
                      deletion.topics().stream()
                          .map(it -> new DeleteShareGroupOffsetsRequestTopic().setTopicName(it))
                          .toList())
              : deleteOffsets(deletion, topics);
    };
  }

  private static ApiMessage commit(ResetOffsets change, Function<String, TopicImage> topics) {
    List<GroupOffsets.Entry> entries = new ArrayList<>();
    for (var offset : change.offsets().entrySet()) {
      var id = new TopicIdPartition(topics.apply(offset.getKey().topic()).id(), offset.getKey());
      entries.add(GroupOffsets.Entry.of(id, offset.getValue(), ""));
    }
    return GroupOffsets.reset(change.group(), false, entries);
  }

  private static ApiMessage deleteOffsets(
      DeleteOffsets change, Function<String, TopicImage> topics) {
    var request = new OffsetDeleteRequestData().setGroupId(change.group());
    for (String name : change.topics()) {
      request
          .topics()
          .add(
              new OffsetDeleteRequestTopic()
                  .setName(name)
                  .setPartitions(
                      topics.apply(name).partitions().keySet().stream()
                          .sorted()
                          .map(it -> new OffsetDeleteRequestPartition().setPartitionIndex(it))
                          .toList()));
    }
    return request;
  }
}
