package io.millrace.coordination.group;

import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.Set;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.coordinator.group.GroupCoordinatorShard;
import org.apache.kafka.coordinator.group.GroupShardBridge;
import org.apache.kafka.coordinator.group.OffsetAndMetadata;

/// A group without its members and offsets, which is cheap enough to list for all groups.
///
/// @param lastCommitMs from a few partitions of each topic; 0 without offsets
public record GroupSummary(TopicPartition shard, ListedGroup listing, long lastCommitMs) {
  /// Groups with members come first. Consumers with assigned partitions only show in their commits.
  public static final Comparator<GroupSummary> LIVE_FIRST =
      Comparator.comparing((GroupSummary it) -> !it.hasMembers())
          .thenComparingLong(it -> it.hasMembers() ? 0 : -it.lastCommitMs)
          .thenComparing(it -> it.listing.groupId());

  private static final int SAMPLED_PARTITIONS = 8;

  public boolean hasMembers() {
    return hasMembers(listing);
  }

  private static boolean hasMembers(ListedGroup listing) {
    return !listing.groupState().equals(GroupState.EMPTY.toString());
  }

  /// On the shard's loop.
  static GroupSummary of(TopicPartition id, GroupCoordinatorShard shard, ListedGroup listing) {
    long lastCommitMs = 0;
    for (var topic : ((GroupShardBridge) shard).offsets(listing.groupId()).values()) {
      Iterator<OffsetAndMetadata> offsets = topic.values().iterator();
      for (int i = 0; i < SAMPLED_PARTITIONS && offsets.hasNext(); i++) {
        lastCommitMs = Math.max(lastCommitMs, offsets.next().commitTimestampMs);
      }
    }
    return new GroupSummary(id, listing, lastCommitMs);
  }

  /// A share group's offsets are stored elsewhere, and members may not have committed yet.
  static boolean mayRead(GroupCoordinatorShard state, ListedGroup listing, Set<String> topics) {
    return !topics.isEmpty()
        && (hasMembers(listing)
            || GroupType.parse(listing.groupType()) == GroupType.SHARE
            || !Collections.disjoint(
                topics, ((GroupShardBridge) state).offsets(listing.groupId()).keySet()));
  }
}
