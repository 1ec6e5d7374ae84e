package io.millrace.coordination.group;

import io.millrace.metadata.link.LinkedTopic;
import io.millrace.metadata.link.MirrorStarts;
import io.millrace.metadata.link.OppositeTopics;
import io.millrace.metadata.table.TableRegistry;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.coordinator.group.GroupShardBridge;
import org.apache.kafka.image.MetadataImage;

/// Applies two rules to the offsets that a link has copied.
///
/// After a switch, a commit replaces a copy only if its consumer has started from that copy. Its
/// input may otherwise be from before the switch, and processed elsewhere since.
///
/// The other rule keeps a group from starting at another region's progress. A two-way link copies
/// the offsets of groups that run only at its source. If one then starts here and reads the topics
/// of both regions, it may be a second instance that needs all records, so it gets the log start
/// instead.
///
/// A former primary is exempt, since its copies include the positions of its own consumers.
///
/// @param fences by topic
record CopiedOffsetFilter(
    CopiedOffsets copies, Supplier<MetadataImage> images, Function<String, CopyFence> fences)
    implements GroupShardBridge.OffsetFilter {
  @Override
  public void apply(GroupShardBridge shard, OffsetFetchResponseGroup response) {
    MetadataImage image = images.get();
    if (!TableRegistry.TOPICS.isEmpty(image)) {
      for (var topic : response.topics()) {
        for (var it : topic.partitions()) {
          copies.onFetched(
              response.groupId(),
              new TopicPartition(topic.name(), it.partitionIndex()),
              it.committedOffset());
        }
      }
    }
    if (TableRegistry.OPPOSITE_TOPICS.isEmpty(image)) {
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

  @Override
  public void check(TxnOffsetCommitRequestData request) {
    boolean admitted = true;
    for (var topic : request.topics()) {
      for (var it : topic.partitions()) {
        var id = new TopicPartition(topic.name(), it.partitionIndex());
        // All refusals are recorded, so that one fetch ends them.
        admitted &= admit(request.groupId(), id, request.memberId());
      }
    }
    if (!admitted) {
      throw Errors.ILLEGAL_GENERATION.exception();
    }
  }

  /// Outside a transaction the work is already done, so only a commit that would lower the copy is
  /// refused. That looks like a reset or a replay, so it is refused only from a declared worker.
  @Override
  public boolean admits(
      OffsetCommitRequestData request,
      String clientId,
      String topic,
      OffsetCommitRequestPartition commit) {
    var id = new TopicPartition(topic, commit.partitionIndex());
    return !LinkedTopic.isWorker(clientId)
        || commit.committedOffset() >= copies.lastCopy(request.groupId(), id)
        || admit(request.groupId(), id, request.memberId());
  }

  private boolean admit(String group, TopicPartition id, String memberId) {
    CopyFence fence = copies.isUnreplaced(group, id) ? fences.apply(id.topic()) : CopyFence.NONE;
    return fence == CopyFence.NONE
        || copies.admit(group, id, fence == CopyFence.FETCH || !memberId.isEmpty());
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
