package org.apache.kafka.coordinator.group;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.coordinator.group.classic.ClassicGroup;
import org.apache.kafka.coordinator.group.modern.consumer.ConsumerGroup;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Offset 0 in added partitions, for running groups that have committed nothing. Such a group may
/// never commit, and would return to a stored offset at each restart. So these offsets are only in
/// memory, and end when they expire or the group's members have all left. Confined to the shard.
@NullMarked
public final class ProvisionalOffsets {
  /// Twice the default interval of the clients' metadata refresh.
  private static final long LIFETIME_NANOS = TimeUnit.MINUTES.toNanos(10);

  private static final int MAX_ENTRIES = 10_000;

  private record Key(String group, String topic) {}

  private record Entry(int firstPartition, List<String> members, long addedNanos) {}

  private final Map<String, Group> groups;
  private final Time time;

  /// The oldest first.
  private final SequencedMap<Key, Entry> entries = new LinkedHashMap<>();

  ProvisionalOffsets(Map<String, Group> groups, Time time) {
    this.groups = groups;
    this.time = time;
  }

  /// Covers all partitions from `firstPartition` on.
  public void add(String group, String topic, int firstPartition) {
    var key = new Key(group, topic);
    int first =
        find(key) instanceof Entry earlier
            ? Math.min(earlier.firstPartition, firstPartition)
            : firstPartition;
    entries.putLast(key, new Entry(first, List.copyOf(members(group)), time.nanoseconds()));
    if (entries.size() > MAX_ENTRIES) {
      entries.pollFirstEntry();
    }
  }

  /// Sets the offsets that the response lacks.
  void fill(String group, OffsetFetchResponseGroup response) {
    if (entries.isEmpty()) {
      return;
    }
    for (var topic : response.topics()) {
      if (find(new Key(group, topic.name())) instanceof Entry entry) {
        topic.partitions().stream()
            .filter(it -> it.partitionIndex() >= entry.firstPartition)
            .filter(it -> it.committedOffset() < 0 && it.errorCode() == Errors.NONE.code())
            .forEach(it -> it.setCommittedOffset(0));
      }
    }
  }

  private @Nullable Entry find(Key key) {
    while (!entries.isEmpty()
        && time.nanoseconds() - entries.firstEntry().getValue().addedNanos > LIFETIME_NANOS) {
      entries.pollFirstEntry();
    }
    Entry entry = entries.get(key);
    return entry == null || Collections.disjoint(members(key.group), entry.members) ? null : entry;
  }

  private Set<String> members(String group) {
    return switch (groups.get(group)) {
      case ClassicGroup classic -> classic.allMemberIds();
      case ConsumerGroup consumer -> consumer.members().keySet();
      case null, default -> Set.of();
    };
  }
}
