package io.millrace.coordination.replay;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.coordinator.common.runtime.CoordinatorPlayback;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupCurrentMemberAssignmentKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupCurrentMemberAssignmentValue;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMemberMetadataKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupTargetAssignmentMemberKey;
import org.apache.kafka.coordinator.group.generated.GroupMetadataKey;
import org.apache.kafka.server.common.TopicIdPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Holds back the records of consumer, share and streams groups until the whole log is read, and
/// then replays only the latest of each key. Confined to the shard's loop.
///
/// Kafka's shard rejects intermediate states that never existed, and compaction produces them. A
/// replica that was offline appends the leader's compacted records to its own older ones, so a
/// member can acquire a partition whose release was compacted away. The final state is consistent
/// however the log was compacted.
///
/// A replica that was offline for longer than `delete.retention.ms` also lacks tombstones. A group
/// or member that contradicts later records is omitted. Other removed members expire again.
final class DeferredGroups {
  private static final Logger LOG = LoggerFactory.getLogger(DeferredGroups.class);
  private static final int RECORDS_PER_STEP = 500;

  private record Entry(long offset, CoordinatorRecord record) {}

  /// @param latest by key, in the order of the log
  private record Group(GroupType type, SequencedMap<ApiMessage, Entry> latest) {}

  private final CoordinatorPlayback<CoordinatorRecord> playback;
  private final SequencedMap<String, Group> groups = new LinkedHashMap<>();

  /// The remaining records of the group that is being replayed.
  private final ArrayDeque<Entry> ready = new ArrayDeque<>();

  DeferredGroups(CoordinatorPlayback<CoordinatorRecord> playback) {
    this.playback = playback;
  }

  /// @return false if the caller must replay the record now
  boolean defer(long offset, CoordinatorRecord record) {
    if (!(GroupKey.of(record.key()) instanceof GroupKey key)) {
      return false;
    }
    if (key.type() == GroupType.CLASSIC) {
      groups.remove(key.group());
      return false;
    }
    Group group = groups.get(key.group());
    if (record.value() != null) {
      if (group == null || group.type != key.type()) {
        group = new Group(key.type(), new LinkedHashMap<>());
        groups.put(key.group(), group);
      }
      group.latest.putLast(record.key(), new Entry(offset, record));
    } else if (key.isGroupEpoch()) {
      groups.remove(key.group());
      removeClassicGroup(key.group(), offset);
    } else if (group != null) {
      group.latest.remove(record.key());
    }
    return true;
  }

  /// Replays some records. True when none are left.
  boolean step() {
    for (int i = 0; i < RECORDS_PER_STEP; i++) {
      if (!ready.isEmpty()) {
        replay(ready.remove());
      } else if (!groups.isEmpty()) {
        Map.Entry<String, Group> next = groups.pollFirstEntry();
        prepare(next.getKey(), next.getValue().latest);
      } else {
        return true;
      }
    }
    return false;
  }

  /// The order of record types puts a member's metadata before its assignment.
  private void prepare(String group, SequencedMap<ApiMessage, Entry> latest) {
    for (String member : replacedMembers(latest)) {
      latest.remove(new ConsumerGroupMemberMetadataKey().setGroupId(group).setMemberId(member));
      latest.remove(
          new ConsumerGroupTargetAssignmentMemberKey().setGroupId(group).setMemberId(member));
      latest.remove(
          new ConsumerGroupCurrentMemberAssignmentKey().setGroupId(group).setMemberId(member));
    }
    latest.values().stream()
        .sorted(Comparator.comparingInt(it -> it.record.key().apiKey()))
        .forEach(ready::add);
    if (!ready.isEmpty()) {
      removeClassicGroup(group, ready.getFirst().offset);
    }
  }

  /// The members with a partition that a later record assigns to another member.
  private static List<String> replacedMembers(SequencedMap<ApiMessage, Entry> latest) {
    List<String> replaced = new ArrayList<>();
    Set<TopicIdPartition> owned = new HashSet<>();
    for (Entry entry : latest.reversed().values()) {
      if (entry.record.key() instanceof ConsumerGroupCurrentMemberAssignmentKey key) {
        var value = (ConsumerGroupCurrentMemberAssignmentValue) entry.record.value().message();
        List<TopicIdPartition> partitions =
            Stream.concat(
                    value.assignedPartitions().stream(),
                    value.partitionsPendingRevocation().stream())
                .flatMap(it ->
                    it.partitions().stream()
                        .map(index -> new TopicIdPartition(it.topicId(), index)))
                .toList();
        if (!Collections.disjoint(owned, partitions)) {
          replaced.add(key.memberId());
        }
        owned.addAll(partitions);
      }
    }
    return replaced;
  }

  /// The shard creates a classic group for the offsets of an unknown group. The offsets remain.
  private void removeClassicGroup(String group, long offset) {
    replay(new Entry(offset, CoordinatorRecord.tombstone(new GroupMetadataKey().setGroup(group))));
  }

  /// A member without its record joins again, whereas a failed load stops all groups of the shard.
  private void replay(Entry entry) {
    try {
      playback.replay(
          entry.offset, RecordBatch.NO_PRODUCER_ID, RecordBatch.NO_PRODUCER_EPOCH, entry.record);
    } catch (RuntimeException e) {
      LOG.error("Skipping the invalid record {} at offset {}", entry.record.key(), entry.offset, e);
    }
  }
}
