package io.millrace.server.feature.trash;

import io.millrace.coordination.group.ImportedOffset;
import io.millrace.server.feature.BrokerContext;
import io.millrace.server.feature.trash.SavedOffsets.Offset;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AlterShareGroupOffsetsResponse;
import org.apache.kafka.common.requests.OffsetCommitResponse;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.PartitionRegistration;

/// Writes saved offsets back, at their groups' coordinator.
record OffsetWriter(BrokerContext broker) {

  /// -1 if the group has no coordinator now.
  int coordinator(String group) {
    return broker.quorum().image().topics().getTopic(Topic.GROUP_METADATA_TOPIC_NAME)
                instanceof TopicImage topic
            && topic.partitions().get(shard(group)) instanceof PartitionRegistration shard
        ? shard.leader
        : -1;
  }

  private int shard(String group) {
    return broker.groups().service().partitionFor(group);
  }

  /// A share group counts if it exists, because other brokers store its offsets.
  CompletableFuture<Boolean> hasOffsets(String group) {
    return broker
        .groups()
        .groups(new TopicPartition(Topic.GROUP_METADATA_TOPIC_NAME, shard(group)))
        .thenApply(all ->
            all.stream()
                .filter(it -> it.id().equals(group))
                .anyMatch(it ->
                    !it.offsets().isEmpty() || GroupType.parse(it.type()) == GroupType.SHARE));
  }

  /// For a topic that does not exist yet, so that running consumers find them when it appears.
  CompletableFuture<Void> importAll(List<Offset> offsets) {
    Map<Integer, List<ImportedOffset>> byShard =
        offsets.stream()
            .map(it ->
                new ImportedOffset(
                    it.group(),
                    new TopicIdPartition(LocalTrash.topicId(it.topicId()), it.partition()),
                    it.offset(),
                    -1,
                    it.metadata()))
            .collect(
                Collectors.groupingBy(it -> shard(it.group()), TreeMap::new, Collectors.toList()));
    return CompletableFuture.allOf(
        byShard.entrySet().stream()
            .map(shard -> broker.groups().importOffsets(shard.getKey(), _ -> shard.getValue()))
            .toArray(CompletableFuture<?>[]::new));
  }

  /// An ordinary reset of one group, which the trash records in turn.
  CompletableFuture<Void> reset(List<Offset> offsets) {
    Offset first = offsets.getFirst();
    var byTopic =
        offsets.stream()
            .collect(Collectors.groupingBy(Offset::topicId, TreeMap::new, Collectors.toList()))
            .values();
    return broker
        .localApis()
        .apply(
            first.share()
                ? shareRequest(first.group(), byTopic)
                : commitRequest(first.group(), byTopic))
        .thenAccept(response -> {
          for (Errors error : errors(response)) {
            if (error == Errors.UNKNOWN_MEMBER_ID || error == Errors.NON_EMPTY_GROUP) {
              throw new GroupNotEmptyException("The group has members. Stop them first.");
            }
            error.maybeThrow();
          }
        });
  }

  /// The results in the response to a reset. Other responses count as successful.
  static Set<Errors> errors(ApiMessage response) {
    return switch (response) {
      case OffsetCommitResponseData it ->
          new TreeSet<>(new OffsetCommitResponse(it).errorCounts().keySet());
      case AlterShareGroupOffsetsResponseData it ->
          it.errorCode() != Errors.NONE.code()
              ? Set.of(Errors.forCode(it.errorCode()))
              : new TreeSet<>(new AlterShareGroupOffsetsResponse(it).errorCounts().keySet());
      default -> Set.of(Errors.NONE);
    };
  }

  private static ApiMessage commitRequest(String group, Collection<List<Offset>> byTopic) {
    var request = new OffsetCommitRequestData().setGroupId(group);
    for (List<Offset> offsets : byTopic) {
      request
          .topics()
          .add(
              new OffsetCommitRequestTopic()
                  .setTopicId(LocalTrash.topicId(offsets.getFirst().topicId()))
                  .setPartitions(
                      offsets.stream()
                          .map(it ->
                              new OffsetCommitRequestPartition()
                                  .setPartitionIndex(it.partition().partition())
                                  .setCommittedOffset(it.offset())
                                  .setCommittedMetadata(it.metadata()))
                          .toList()));
    }
    return request;
  }

  private static ApiMessage shareRequest(String group, Collection<List<Offset>> byTopic) {
    var request = new AlterShareGroupOffsetsRequestData().setGroupId(group);
    for (List<Offset> offsets : byTopic) {
      request
          .topics()
          .add(
              new AlterShareGroupOffsetsRequestTopic()
                  .setTopicName(offsets.getFirst().partition().topic())
                  .setPartitions(
                      offsets.stream()
                          .map(it ->
                              new AlterShareGroupOffsetsRequestPartition()
                                  .setPartitionIndex(it.partition().partition())
                                  .setStartOffset(it.offset()))
                          .toList()));
    }
    return request;
  }
}
