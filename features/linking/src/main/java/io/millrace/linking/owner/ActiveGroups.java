package io.millrace.linking.owner;

import io.millrace.coordination.group.GroupActivity;
import io.millrace.linking.state.BrokerOperations.GroupOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/// Defers the offsets that would move a group forward while it has members in this cluster.
///
/// After a switch, such members are either about to move to the new primary, or belong to an
/// application that runs in both clusters. The latter would skip records at their next rebalance.
/// Their next commit makes the group local, so the link only has to wait.
public final class ActiveGroups {
  /// Members rejoin within this time after a restart or a rewind.
  private static final long REJOIN_NANOS = 10_000_000_000L;

  private static final class Active {
    final Map<TopicPartition, Long> local = new HashMap<>();
    final Map<TopicPartition, GroupOffset> deferred = new LinkedHashMap<>();
    long seenNanos;
  }

  private final Map<String, Active> groups = new TreeMap<>();

  /// @param complete whether all coordinators have responded
  public void observe(GroupSurvey survey, boolean complete, long nowNanos) {
    for (GroupActivity group : survey.groups()) {
      if (group.members() > 0) {
        Active active = groups.computeIfAbsent(group.id(), _ -> new Active());
        active.seenNanos = nowNanos;
        Stream.concat(group.commits().stream(), group.copies().stream())
            .forEach(it -> active.local.put(it.partition(), it.offset()));
      }
    }
    if (complete) {
      groups.values().removeIf(active -> nowNanos - active.seenNanos > REJOIN_NANOS);
    }
  }

  public boolean contains(String group) {
    return groups.containsKey(group);
  }

  /// Returns the offsets that may be copied now.
  public List<GroupOffset> admit(List<GroupOffset> offsets) {
    List<GroupOffset> admitted = new ArrayList<>();
    for (GroupOffset offset : offsets) {
      Active active = groups.get(offset.group());
      if (active == null) {
        admitted.add(offset);
      } else if (offset.offset() > active.local.getOrDefault(offset.partition(), -1L)) {
        active.deferred.put(offset.partition(), offset);
      } else {
        active.deferred.remove(offset.partition());
        admitted.add(offset);
      }
    }
    return admitted;
  }

  public List<GroupOffset> deferred() {
    return groups.values().stream().flatMap(active -> active.deferred.values().stream()).toList();
  }

  /// The offsets in this cluster have been lowered to these limits.
  public void onRewind(Map<TopicPartition, Long> limits) {
    for (Active active : groups.values()) {
      active.local.replaceAll((id, offset) -> Math.min(offset, limits.getOrDefault(id, offset)));
      active.deferred.keySet().removeAll(limits.keySet());
    }
  }
}
