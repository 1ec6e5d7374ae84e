package io.millrace.coordination.group.budget;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocolCollection;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.Group;
import org.apache.kafka.coordinator.group.GroupShardBridge;
import org.apache.kafka.coordinator.group.OffsetAndMetadata;
import org.apache.kafka.coordinator.group.classic.ClassicGroup;
import org.apache.kafka.coordinator.group.classic.ClassicGroupMember;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.apache.kafka.timeline.SnapshotRegistry;
import org.apache.kafka.timeline.TimelineHashMap;
import org.jspecify.annotations.Nullable;

/// Estimates the heap of a shard's groups. Its sums are rolled back with the shard.
final class GroupSizes {
  static final int GROUP_BYTES = 700;
  static final int OFFSET_BYTES = 84;
  static final int CLASSIC_MEMBER_BYTES = 900;

  /// A member that has its id, and has not joined with it yet.
  private static final int PENDING_MEMBER_BYTES = 600;

  private static final int TOPIC_BYTES = 160;
  private static final int SUBSCRIBED_TOPIC_BYTES = 100;
  private static final int PROTOCOL_BYTES = 120;
  private static final int STRING_BYTES = 40;
  private static final int BOX_BYTES = 16;

  /// The indexes of an offset in an open transaction.
  private static final int PENDING_OFFSET_BYTES = 300;

  /// A list of the offsets in one open transaction.
  private record Pending(OffsetCommitKey key, long bytes, @Nullable Pending next) {}

  private final GroupShardBridge shard;
  private final TimelineHashMap<String, Long> byGroup;
  private final TimelineHashMap<ApiMessage, Long> byRecordKey;
  private final TimelineHashMap<Long, Pending> byProducer;

  GroupSizes(GroupShardBridge shard, SnapshotRegistry snapshots) {
    this.shard = shard;
    byGroup = new TimelineHashMap<>(snapshots, 0);
    byRecordKey = new TimelineHashMap<>(snapshots, 0);
    byProducer = new TimelineHashMap<>(snapshots, 0);
  }

  /// Visits the members of a classic group. 0 if the group does not exist.
  long of(String id) {
    Group group = shard.findGroup(id);
    if (group == null) {
      return 0;
    }
    long bytes = GROUP_BYTES + 2L * id.length() + byGroup.getOrDefault(id, 0L);
    if (group instanceof ClassicGroup classic) {
      bytes += (long) classic.numPendingJoinMembers() * (PENDING_MEMBER_BYTES + id.length());
      bytes += classic.protocolType().map(String::length).orElse(0);
      bytes += classic.subscribedTopics().map(it -> it.size() * SUBSCRIBED_TOPIC_BYTES).orElse(0);
      for (ClassicGroupMember member : classic.allMembers()) {
        bytes += CLASSIC_MEMBER_BYTES + id.length() + 3L * member.memberId().length();
        bytes += ofProtocols(member.supportedProtocols()) + member.assignment().length;
      }
    }
    return bytes + ofTopics(id);
  }

  long ofTopics(String group) {
    return (long) TOPIC_BYTES * shard.offsets(group).size();
  }

  static long ofProtocols(JoinGroupRequestProtocolCollection protocols) {
    long bytes = 0;
    for (var protocol : protocols) {
      bytes += PROTOCOL_BYTES + protocol.name().length() + protocol.metadata().length;
    }
    return bytes;
  }

  static long ofMetadata(@Nullable String metadata) {
    return metadata == null || metadata.isEmpty() ? 0 : STRING_BYTES + Utils.utf8Length(metadata);
  }

  long ofCommitted(OffsetCommitKey key) {
    return ofOffset(key, shard.offset(key.group(), key.topic(), key.partition()));
  }

  long ofPending(long producerId, OffsetCommitKey key) {
    var offset = shard.pendingOffset(producerId, key.group(), key.topic(), key.partition());
    return offset == null ? 0 : PENDING_OFFSET_BYTES + ofOffset(key, offset);
  }

  private static long ofOffset(OffsetCommitKey key, @Nullable OffsetAndMetadata offset) {
    return offset == null
        ? 0
        : OFFSET_BYTES
            + ofMetadata(offset.metadata)
            + (offset.leaderEpoch.isPresent() ? BOX_BYTES : 0)
            + (offset.expireTimestampMs.isPresent() ? BOX_BYTES : 0)
            + (key.partition() > Byte.MAX_VALUE ? BOX_BYTES : 0);
  }

  void add(String group, long bytes) {
    long sum = byGroup.getOrDefault(group, 0L) + bytes;
    if (sum == 0) {
      byGroup.remove(group);
    } else {
      byGroup.put(group, sum);
    }
  }

  /// How much the replay of these records would add, apart from offsets and classic groups.
  long growth(List<CoordinatorRecord> records) {
    Set<ApiMessage> seen = new HashSet<>();
    long growth = 0;
    for (CoordinatorRecord record : records.reversed()) {
      if (seen.add(record.key()) && RecordSize.of(record) instanceof RecordSize size) {
        growth += size.bytes() - byRecordKey.getOrDefault(record.key(), 0L);
      }
    }
    return growth;
  }

  void onRecord(ApiMessage key, RecordSize size) {
    Long before = size.bytes() == 0 ? byRecordKey.remove(key) : byRecordKey.put(key, size.bytes());
    add(size.group(), size.bytes() - (before == null ? 0 : before));
  }

  void addPending(long producerId, OffsetCommitKey key, long bytes) {
    byProducer.put(producerId, new Pending(key, bytes, byProducer.get(producerId)));
    add(key.group(), bytes);
  }

  /// Returns the groups that had offsets in the transaction.
  Set<String> endTransaction(long producerId, Runnable replayMarker) {
    Map<OffsetCommitKey, Long> before = new LinkedHashMap<>();
    for (Pending it = byProducer.remove(producerId); it != null; it = it.next) {
      before.put(it.key, before.computeIfAbsent(it.key, this::ofCommitted) + it.bytes);
    }
    replayMarker.run();
    Set<String> groups = new LinkedHashSet<>();
    before.forEach((key, bytes) -> {
      add(key.group(), ofCommitted(key) - bytes);
      groups.add(key.group());
    });
    return groups;
  }
}
