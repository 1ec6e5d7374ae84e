package org.apache.kafka.coordinator.group;

import java.util.BitSet;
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
import org.apache.kafka.coordinator.group.streams.StreamsGroup;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Offset 0 in added partitions, for running groups that subscribe to a topic without having
/// committed it. Such a group may never commit, and would return to a stored offset at each restart
/// or rebalance. So these offsets are only in memory, and serve only a partition's first owner.
/// They also end when they expire, or when the group's members have left. Confined to the shard.
@NullMarked
public final class ProvisionalOffsets {
  private static final Logger LOG = LoggerFactory.getLogger(ProvisionalOffsets.class);

  /// Twice the default interval of the clients' metadata refresh.
  private static final long LIFETIME_NANOS = TimeUnit.MINUTES.toNanos(10);

  private static final int MAX_ENTRIES = 10_000;
  private static final int SAMPLED_MEMBERS = 8;

  private record Key(String group, String topic) {}

  /// Changes with each rebalance, and when a static member restarts without one.
  private record Generation(int epoch, int membersHash) {}

  private static final class Entry {
    final int from;
    int to;
    List<String> members = List.of();
    long addedNanos;

    private @Nullable Generation generation;

    /// No member can own these partitions in this generation, so only tools fetch their offsets.
    int unassignedFrom;

    /// The partitions, counted from [#from], that were fetched in this generation or an earlier
    /// one.
    private final BitSet fetched = new BitSet(0);

    /// Those of earlier generations.
    private final BitSet spent = new BitSet(0);

    Entry(int from) {
      this.from = from;
    }

    void advanceTo(Generation current) {
      if (!current.equals(generation)) {
        generation = current;
        unassignedFrom = Integer.MAX_VALUE;
        spent.or(fetched);
      }
    }

    boolean tryFetch(int partition) {
      if (partition < from || partition >= to || spent.get(partition - from)) {
        return false;
      }
      if (partition < unassignedFrom) {
        fetched.set(partition - from);
      }
      return true;
    }
  }

  private final Map<String, Group> groups;
  private final Time time;
  private long nextWarningNanos;

  /// The oldest first.
  private final SequencedMap<Key, Entry> entries = new LinkedHashMap<>();

  ProvisionalOffsets(Map<String, Group> groups, Time time) {
    this.groups = groups;
    this.time = time;
    this.nextWarningNanos = time.nanoseconds();
  }

  /// Covers the partitions that are about to be added, up to but excluding `to`.
  public void add(String group, String topic, int from, int to) {
    var key = new Key(group, topic);
    Entry entry = find(key) instanceof Entry earlier ? earlier : new Entry(from);
    entry.advanceTo(generation(group));
    entry.unassignedFrom = Math.min(entry.unassignedFrom, from);
    entry.to = Math.max(entry.to, to);
    entry.members = members(group).stream().limit(SAMPLED_MEMBERS).toList();
    entry.addedNanos = time.nanoseconds();
    entries.putLast(key, entry);
    if (entries.size() > MAX_ENTRIES) {
      warnOfEviction(entries.pollFirstEntry().getKey());
    }
  }

  private void warnOfEviction(Key evicted) {
    if (time.nanoseconds() - nextWarningNanos >= 0) {
      nextWarningNanos = time.nanoseconds() + LIFETIME_NANOS;
      LOG.warn(
          "Too many subscriptions without commits have added partitions. Group {} starts those of {} by its auto.offset.reset, and other groups may too.",
          evicted.group,
          evicted.topic);
    }
  }

  /// Sets the offsets that the response lacks.
  void fill(String group, OffsetFetchResponseGroup response) {
    if (entries.isEmpty()) {
      return;
    }
    Generation current = null;
    for (var topic : response.topics()) {
      if (find(new Key(group, topic.name())) instanceof Entry entry) {
        current = current == null ? generation(group) : current;
        entry.advanceTo(current);
        for (var partition : topic.partitions()) {
          if (partition.committedOffset() < 0
              && partition.errorCode() == Errors.NONE.code()
              && entry.tryFetch(partition.partitionIndex())) {
            partition.setCommittedOffset(0);
          }
        }
      }
    }
  }

  private @Nullable Entry find(Key key) {
    while (!entries.isEmpty()
        && time.nanoseconds() - entries.firstEntry().getValue().addedNanos > LIFETIME_NANOS) {
      entries.pollFirstEntry();
    }
    return entries.get(key) instanceof Entry entry
            && entry.members.stream().anyMatch(members(key.group)::contains)
        ? entry
        : null;
  }

  private Generation generation(String group) {
    int epoch =
        switch (groups.get(group)) {
          case ClassicGroup classic -> classic.generationId();
          case ConsumerGroup consumer -> consumer.groupEpoch();
          case StreamsGroup streams -> streams.groupEpoch();
          case null, default -> -1;
        };
    return new Generation(epoch, members(group).stream().mapToInt(String::hashCode).sum());
  }

  private Set<String> members(String group) {
    return switch (groups.get(group)) {
      case ClassicGroup classic -> classic.allMemberIds();
      case ConsumerGroup consumer -> consumer.members().keySet();
      case StreamsGroup streams -> streams.members().keySet();
      case null, default -> Set.of();
    };
  }
}
