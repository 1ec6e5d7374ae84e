package io.millrace.trash.feature;

import io.millrace.coordination.group.ImportedOffset;
import io.millrace.peer.GroupOffsets;
import io.millrace.peer.Leaders;
import io.millrace.spi.BrokerContext;
import io.millrace.spi.management.KafkaResponses;
import io.millrace.trash.feature.SavedOffsets.Offset;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.protocol.Errors;

/// Writes saved offsets back, at their groups' coordinator.
record OffsetWriter(BrokerContext broker) {

  /// -1 if the group has no coordinator now.
  int coordinator(String group) {
    return Leaders.of(broker.quorum().image(), shardOf(group));
  }

  private TopicPartition shardOf(String group) {
    return new TopicPartition(Topic.GROUP_METADATA_TOPIC_NAME, shard(group));
  }

  private int shard(String group) {
    return broker.groups().service().partitionFor(group);
  }

  /// A share group counts if it exists, because other brokers store its offsets.
  CompletableFuture<Boolean> hasOffsets(String group) {
    return broker
        .groups()
        .list(shardOf(group), Set.of(group), Set.of())
        .thenCompose(found ->
            found.isEmpty()
                ? CompletableFuture.completedFuture(false)
                : broker
                    .groups()
                    .read(found.getFirst())
                    .thenApply(it ->
                        !it.offsets().isEmpty() || GroupType.parse(it.type()) == GroupType.SHARE));
  }

  /// For a topic that does not exist yet, so that running consumers find them when it appears.
  CompletableFuture<Void> importAll(List<Offset> offsets) {
    Map<Integer, List<ImportedOffset>> byShard =
        offsets.stream()
            .map(
                it -> new ImportedOffset(it.group(), partition(it), it.offset(), -1, it.metadata()))
            .collect(
                Collectors.groupingBy(it -> shard(it.group()), TreeMap::new, Collectors.toList()));
    return CompletableFuture.allOf(
        byShard.entrySet().stream()
            .map(shard -> broker.groups().importOffsets(shard.getKey(), _ -> shard.getValue()))
            .toArray(CompletableFuture<?>[]::new));
  }

  /// Ordinary requests for one group, which the trash records in turn.
  CompletableFuture<Void> reset(List<Offset> offsets) {
    List<Offset> absent = offsets.stream().filter(Offset::isAbsent).toList();
    return absent.isEmpty() ? commit(offsets) : commit(offsets).thenCompose(_ -> delete(absent));
  }

  /// Consumers treat a committed -1 as no offset, but tools would list it.
  private CompletableFuture<Void> delete(List<Offset> offsets) {
    var request = new OffsetDeleteRequestData().setGroupId(offsets.getFirst().group());
    for (Offset offset : offsets) {
      String topic = offset.partition().topic();
      if (request.topics().find(topic) == null) {
        request.topics().add(new OffsetDeleteRequestTopic().setName(topic));
      }
      request
          .topics()
          .find(topic)
          .partitions()
          .add(
              new OffsetDeleteRequestPartition().setPartitionIndex(offset.partition().partition()));
    }
    return broker.localApis().apply(request).thenAccept(KafkaResponses::requireSuccess);
  }

  private CompletableFuture<Void> commit(List<Offset> offsets) {
    Offset first = offsets.getFirst();
    var entries =
        offsets.stream()
            .map(it -> GroupOffsets.Entry.of(partition(it), it.offset(), it.metadata()))
            .toList();
    return broker
        .localApis()
        .apply(GroupOffsets.reset(first.group(), first.share(), entries))
        .thenAccept(response -> {
          for (Errors error : GroupOffsets.resetErrors(response)) {
            if (error == Errors.NON_EMPTY_GROUP) {
              throw new GroupNotEmptyException("The group has members. Stop them first.");
            }
            error.maybeThrow();
          }
        });
  }

  private static TopicIdPartition partition(Offset offset) {
    return new TopicIdPartition(LocalTrash.topicId(offset.topicId()), offset.partition());
  }
}
