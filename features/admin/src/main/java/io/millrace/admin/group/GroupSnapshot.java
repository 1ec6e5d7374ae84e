package io.millrace.admin.group;

import io.millrace.admin.text.Counts;
import io.millrace.admin.topic.LogRange;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// A classic, consumer, streams or share group, as its coordinator describes it.
///
/// @param members ordered by id
/// @param committed of a share group, the start offsets
/// @param shareLag of a share group, the unfinished records; otherwise empty
public record GroupSnapshot(
    String id,
    GroupType type,
    GroupState state,
    String assignor,
    List<Member> members,
    Map<TopicPartition, Long> committed,
    Map<TopicPartition, Long> shareLag) {
  /// A member and its assignment.
  public record Member(String id, String client, String host, List<TopicPartition> assigned) {}

  public GroupSnapshot {
    members = members.stream().sorted(Comparator.comparing(Member::id)).toList();
  }

  public GroupSnapshot(
      String id,
      GroupType type,
      GroupState state,
      String assignor,
      List<Member> members,
      Map<TopicPartition, Long> committed) {
    this(id, type, state, assignor, members, committed, Map.of());
  }

  /// A group without members.
  public static GroupSnapshot empty(
      String id, GroupType type, Map<TopicPartition, Long> committed) {
    return new GroupSnapshot(id, type, GroupState.EMPTY, "", List.of(), committed);
  }

  /// Whether such groups store offsets. Connect workers do not.
  public static boolean commitsOffsets(GroupType type, String protocol) {
    return switch (type) {
      case CONSUMER, STREAMS, SHARE -> true;
      case CLASSIC, UNKNOWN -> protocol.isEmpty() || protocol.equals("consumer");
    };
  }

  /// All partitions that these groups have committed or are assigned.
  public static Set<TopicPartition> partitions(Collection<GroupSnapshot> groups) {
    Set<TopicPartition> partitions = new LinkedHashSet<>();
    for (GroupSnapshot group : groups) {
      partitions.addAll(group.committed.keySet());
      partitions.addAll(group.assigned());
    }
    return partitions;
  }

  public GroupSnapshot restrictedTo(Predicate<TopicPartition> included) {
    if (committed.keySet().stream().allMatch(included)
        && shareLag.keySet().stream().allMatch(included)
        && assigned().stream().allMatch(included)) {
      return this;
    }
    Map<TopicPartition, Long> offsets = new LinkedHashMap<>(committed);
    Map<TopicPartition, Long> lags = new LinkedHashMap<>(shareLag);
    offsets.keySet().removeIf(included.negate());
    lags.keySet().removeIf(included.negate());
    List<Member> kept =
        members.stream()
            .map(it ->
                new Member(
                    it.id, it.client, it.host, it.assigned.stream().filter(included).toList()))
            .toList();
    return new GroupSnapshot(id, type, state, assignor, kept, offsets, lags);
  }

  private List<TopicPartition> assigned() {
    return members.stream().flatMap(member -> member.assigned.stream()).toList();
  }

  public GroupProgress progress(Map<TopicPartition, LogRange> ranges) {
    GroupProgress progress = GroupProgress.of(committed, assigned(), ranges);
    return shareLag.isEmpty() ? progress : progress.withShareLag(shareLag);
  }

  public boolean isRebalancing() {
    return switch (state) {
      case PREPARING_REBALANCE, COMPLETING_REBALANCE, ASSIGNING, RECONCILING -> true;
      case STABLE, EMPTY, DEAD, NOT_READY, UNKNOWN -> false;
    };
  }

  /// The reason that the group cannot be reset or deleted now; null if it can.
  @Nullable String blocked() {
    return members.isEmpty()
        ? null
        : "The group has "
            + Counts.of(members.size(), "active member")
            + ". Stop its consumers first";
  }
}
