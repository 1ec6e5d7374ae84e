package io.millrace.coordination.group;

import io.millrace.coordination.group.CopiedOffsets.Use;
import io.millrace.metadata.link.LinkStore;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.metadata.link.MirrorStarts;
import io.millrace.metadata.link.OppositeTopics;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.coordinator.group.GroupShardBridge;
import org.apache.kafka.image.MetadataImage;

/// Applies two rules to the offsets that a link has copied.
///
/// In a cluster that has given up a topic, a transaction replaces a copy only after the group has
/// fetched it. Its input may otherwise be from before the switch, and processed elsewhere since.
///
/// The other rule keeps a group from starting at another region's progress. A two-way link copies
/// the offsets of groups that run only at its source. If one then starts here and reads the topics
/// of both regions, it may be a second instance that needs all records, so it gets the log start
/// instead.
///
/// A former primary is exempt, since its copies include the positions of its own consumers.
record CopiedOffsetFilter(CopiedOffsets copies, Supplier<MetadataImage> images)
    implements GroupShardBridge.OffsetFilter {
  @Override
  public void apply(GroupShardBridge shard, OffsetFetchResponseGroup response) {
    MetadataImage image = images.get();
    if (!LinkStore.isEmpty(image, LinkedTopic.TABLE)) {
      for (var topic : response.topics()) {
        for (var it : topic.partitions()) {
          copies.onFetched(
              response.groupId(),
              new TopicPartition(topic.name(), it.partitionIndex()),
              it.committedOffset());
        }
      }
    }
    if (LinkStore.isEmpty(image, OppositeTopics.TABLE)) {
      return;
    }
    Map<String, Boolean> byLink = new HashMap<>();
    for (var topic : response.topics()) {
      if (LinkedTopic.of(image, topic.name()) instanceof LinkedTopic linked
          && linked.isMirror()
          && !linked.isFormerPrimary()
          && !linked.switching()) {
        for (var partition : topic.partitions()) {
          var id = new TopicPartition(topic.name(), partition.partitionIndex());
          if (partition.committedOffset() > 0
              && copies.isCopy(response.groupId(), id, partition.committedOffset())
              && byLink.computeIfAbsent(
                  linked.link(),
                  link -> readsAny(shard, response, OppositeTopics.names(image, link)))) {
            long start = MirrorStarts.get(image, linked.link(), linked.topicId(), id.partition());
            partition
                .setCommittedOffset(Math.min(start, partition.committedOffset()))
                .setCommittedLeaderEpoch(-1)
                .setMetadata("");
          }
        }
      }
    }
  }

  /// A switch also removes stale members, so a member is not refused on suspicion.
  @Override
  public void check(TxnOffsetCommitRequestData request) {
    MetadataImage image = images.get();
    for (var topic : request.topics()) {
      if (LinkedTopic.of(image, topic.name()) instanceof LinkedTopic linked
          && LinkStore.get(image, LinkStore.DEMOTIONS_TABLE, linked.link()) != null) {
        for (var it : topic.partitions()) {
          Use use =
              copies.use(request.groupId(), new TopicPartition(topic.name(), it.partitionIndex()));
          if (use == Use.UNFETCHED || (use == Use.UNKNOWN && request.memberId().isEmpty())) {
            throw Errors.ILLEGAL_GENERATION.exception();
          }
        }
      }
    }
  }

  private static boolean readsAny(
      GroupShardBridge shard, OffsetFetchResponseGroup response, Stream<String> topics) {
    Set<String> known = new HashSet<>(shard.offsets(response.groupId()).keySet());
    response.topics().forEach(topic -> known.add(topic.name()));
    var group = shard.findGroup(response.groupId());
    return topics.anyMatch(
        it -> known.contains(it) || (group != null && group.isSubscribedToTopic(it)));
  }
}
