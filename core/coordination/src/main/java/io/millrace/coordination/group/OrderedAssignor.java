package io.millrace.coordination.group;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.WeakHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorResult;
import org.apache.kafka.coordinator.group.Group;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordHelpers;
import org.apache.kafka.coordinator.group.GroupShardBridge;
import org.apache.kafka.coordinator.group.api.assignor.GroupAssignment;
import org.apache.kafka.coordinator.group.api.assignor.GroupSpec;
import org.apache.kafka.coordinator.group.api.assignor.MemberAssignment;
import org.apache.kafka.coordinator.group.api.assignor.ShareGroupPartitionAssignor;
import org.apache.kafka.coordinator.group.api.assignor.SubscribedTopicDescriber;
import org.apache.kafka.coordinator.group.modern.MemberAssignmentImpl;
import org.apache.kafka.coordinator.group.modern.share.ShareGroup;
import org.jspecify.annotations.Nullable;

/// Gives each partition to all members of a share group with `share.order=key`, so that a hot one
/// gets all workers. Other groups have the configured assignor.
///
/// Kafka does not tell an assignor the group, but runs it only within a heartbeat, which therefore
/// passes through this class. Confined to the shard's loop.
final class OrderedAssignor implements GroupShardBridge.ShareAssignor {
  /// Bounds the sum of all assignments, which are written in one batch.
  private static final int MAX_ASSIGNED = 50_000;

  /// Keeps the average member well within the limit of a share session.
  private static final int MAX_PER_MEMBER = 2_000;

  private final ShareGroupPartitionAssignor configured;
  private final Predicate<String> isOrdered;

  /// The groups whose latest assignment is known to be from this class.
  private final Set<Group> assigned = Collections.newSetFromMap(new WeakHashMap<>());

  private boolean ordered;
  private boolean ran;

  OrderedAssignor(ShareGroupPartitionAssignor configured, Predicate<String> isOrdered) {
    this.configured = configured;
    this.isOrdered = isOrdered;
  }

  @Override
  public String name() {
    return configured.name();
  }

  /// A change of the setting starts a rebalance, by a new group epoch.
  @Override
  public <T> CoordinatorResult<T, CoordinatorRecord> onHeartbeat(
      String id,
      @Nullable Group group,
      Supplier<CoordinatorResult<T, CoordinatorRecord>> heartbeat) {
    ordered = isOrdered.test(id);
    ran = false;
    CoordinatorResult<T, CoordinatorRecord> result = heartbeat.get();
    if (!(group instanceof ShareGroup share) || ordered == assigned.contains(share)) {
      return result;
    }
    if (ran && ordered) {
      assigned.add(share);
    } else if (ran) {
      assigned.remove(share);
    } else if (result.records().isEmpty() && share.assignmentEpoch() >= share.groupEpoch()) {
      return new CoordinatorResult<>(
          List.of(
              GroupCoordinatorRecordHelpers.newShareGroupEpochRecord(
                  id, share.groupEpoch() + 1, share.metadataHash())),
          result.response());
    }
    return result;
  }

  @Override
  public GroupAssignment assign(GroupSpec group, SubscribedTopicDescriber topics) {
    ran = true;
    if (!ordered) {
      return configured.assign(group, topics);
    }
    Map<String, MemberAssignment> members = new HashMap<>();
    Map<Uuid, List<Map<Uuid, Set<Integer>>>> subscribers = new TreeMap<>();
    long wanted = 0;
    for (String member : new TreeSet<>(group.memberIds())) {
      Map<Uuid, Set<Integer>> assignment = new HashMap<>();
      members.put(member, new MemberAssignmentImpl(assignment));
      for (Uuid topic : group.memberSubscription(member).subscribedTopicIds()) {
        subscribers.computeIfAbsent(topic, _ -> new ArrayList<>()).add(assignment);
        wanted += Math.max(0, topics.numPartitions(topic));
      }
    }
    long allowed = Math.min(MAX_ASSIGNED, (long) MAX_PER_MEMBER * members.size());
    double part = wanted <= allowed ? 1 : (double) allowed / wanted;
    subscribers.forEach((topic, assignments) ->
        spread(
            topic,
            IntStream.range(0, topics.numPartitions(topic))
                .filter(index -> group.isPartitionAssignable(topic, index))
                .toArray(),
            assignments,
            part));
    return new GroupAssignment(members);
  }

  /// Gives each member this part of the partitions, in evenly overlapping runs that cover them all.
  private static void spread(
      Uuid topic, int[] partitions, List<Map<Uuid, Set<Integer>>> members, double part) {
    int count = partitions.length;
    int each = Math.max(Math.ceilDiv(count, members.size()), (int) (count * part));
    for (int member = 0; member < members.size() && count > 0; member++) {
      int first = (int) ((long) member * count / members.size());
      Set<Integer> run = new HashSet<>();
      IntStream.range(first, first + each).forEach(i -> run.add(partitions[i % count]));
      members.get(member).put(topic, run);
    }
  }
}
