package io.millrace.coordination.group;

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
import org.apache.kafka.coordinator.group.GroupShardBridge;
import org.apache.kafka.image.MetadataImage;

/// Keeps a group from starting at another region's progress. A two-way link copies the offsets of
/// groups that run only at its source. If one then starts here and reads the topics of both
/// regions, it may be a second instance that needs all records, so it gets the log start instead.
///
/// A former primary is exempt, since its copies include the positions of its own consumers.
record CopiedOffsetFilter(CopiedOffsets copies, Supplier<MetadataImage> images)
    implements GroupShardBridge.OffsetFilter {
  @Override
  public void apply(GroupShardBridge shard, OffsetFetchResponseGroup response) {
    MetadataImage image = images.get();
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

  private static boolean readsAny(
      GroupShardBridge shard, OffsetFetchResponseGroup response, Stream<String> topics) {
    Set<String> known = new HashSet<>(shard.offsets(response.groupId()).keySet());
    response.topics().forEach(topic -> known.add(topic.name()));
    var group = shard.findGroup(response.groupId());
    return topics.anyMatch(
        it -> known.contains(it) || (group != null && group.isSubscribedToTopic(it)));
  }
}
