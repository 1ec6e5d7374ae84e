package io.millrace.linking.sync;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.link.LinkStatus.LinkedPartitionStatus;
import io.millrace.coordination.group.GroupActivity;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.owner.GroupOwners;
import io.millrace.linking.owner.Ownership.Owner;
import io.millrace.linking.remote.Requests;
import io.millrace.linking.state.BrokerOperations.GroupOffset;
import io.millrace.linking.state.Link;
import io.millrace.peer.GroupOffsets;
import io.millrace.peer.ListedOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/// Copies the start offsets of share groups, up to the mirror's last stable offset. Records above a
/// start offset are delivered again after a switch, even if they were acknowledged.
final class ShareGroupSync {

  /// Exceeds the longest session of a member that has left without notice, by Kafka's default
  /// limits.
  private static final long MOVE_NANOS = 70_000_000_000L;

  /// The source's start offsets when a group was found to have members here, and when they were
  /// last the same.
  private record Overlap(Map<TopicPartition, Long> starts, long unchangedNanos) {}

  private final LinkHost host;
  private final Map<String, Overlap> overlaps = new TreeMap<>();

  /// By group. Only changes are sent, because each one resets the group's delivery state here.
  private final Map<String, Map<TopicPartition, Long>> copied = new TreeMap<>();

  /// Like `copied`, but includes requests without a response, which may have taken effect.
  private final Map<String, Map<TopicPartition, Long>> sent = new TreeMap<>();

  private final SortedSet<String> skipped = new TreeSet<>();
  private Set<String> denied = Set.of();

  ShareGroupSync(LinkHost host) {
    this.host = host;
  }

  /// Those that have had members in this cluster, or whose id belongs to another type of group.
  SortedSet<String> skipped() {
    return skipped;
  }

  Set<String> denied() {
    return denied;
  }

  List<GroupOffset> copiedStarts() {
    List<GroupOffset> all = new ArrayList<>();
    sent.forEach((group, starts) ->
        starts.forEach((id, start) -> all.add(new GroupOffset(group, id, start, -1, "", -1))));
    return all;
  }

  void onRewind(Map<TopicPartition, Long> limits) {
    copied
        .values()
        .forEach(starts ->
            starts.replaceAll((id, start) -> Math.min(start, limits.getOrDefault(id, start))));
  }

  /// @param drained whether the mirror has all records, and none will be truncated
  CompletableFuture<?> sync(SourceGroups source, boolean drained) {
    Set<String> unauthorized = new TreeSet<>();
    var owners = new GroupOwners(host, source.link());
    return source
        .shareStartOffsets(unauthorized)
        .thenCombine(owners.maybeRecordRegional(), (groups, _) -> groups)
        .thenCompose(groups ->
            drained || groups.isEmpty()
                ? completedFuture(groups)
                : retainVerified(source.link(), groups))
        .thenCompose(groups -> {
          denied = unauthorized;
          groups.values().removeIf(Map::isEmpty);
          // A switch also replaces offsets that were reset in this cluster.
          copied.keySet().removeIf(group -> drained || !groups.containsKey(group));
          skipped.retainAll(groups.keySet());
          sent.keySet().retainAll(groups.keySet());
          overlaps.keySet().retainAll(groups.keySet());
          List<TopicPartition> partitions =
              groups.values().stream()
                  .flatMap(starts -> starts.keySet().stream())
                  .distinct()
                  .toList();
          return endOffsets(
                  partitions,
                  drained ? IsolationLevel.READ_UNCOMMITTED : IsolationLevel.READ_COMMITTED)
              .thenCompose(stable -> {
                groups
                    .values()
                    .forEach(starts ->
                        starts.replaceAll(
                            (id, start) -> Math.min(start, stable.getOrDefault(id, 0L))));
                return Requests.forAll(
                    groups.entrySet(),
                    group -> copy(source.link(), group.getKey(), group.getValue()));
              });
        });
  }

  /// A log that may still be truncated does not bound a start offset: the copy could overtake the
  /// rewind, and the group would skip records after a failover.
  private CompletableFuture<Map<String, Map<TopicPartition, Long>>> retainVerified(
      Link link, Map<String, Map<TopicPartition, Long>> groups) {
    return host.brokers()
        .partitions(link)
        .thenApply(logs -> {
          groups
              .values()
              .forEach(starts ->
                  starts
                      .keySet()
                      .removeIf(id ->
                          !(logs.get(id) instanceof LinkedPartitionStatus log && log.verified())));
          return groups;
        });
  }

  private CompletableFuture<Map<TopicPartition, Long>> endOffsets(
      List<TopicPartition> partitions, IsolationLevel isolation) {
    return host.brokers()
        .client()
        .listOffsets(partitions, ListOffsetsRequest.LATEST_TIMESTAMP, isolation)
        .thenApply(ListedOffset::requireAll);
  }

  private CompletableFuture<Void> copy(Link link, String group, Map<TopicPartition, Long> starts) {
    return host.local(new FindCoordinatorRequestData().setCoordinatorKeys(List.of(group)))
        .thenCompose(response -> {
          var coordinator = ((FindCoordinatorResponseData) response).coordinators().getFirst();
          Requests.check(coordinator.errorCode(), "find the coordinator of share group " + group);
          return host.brokers()
              .client()
              .send(
                  coordinator.nodeId(),
                  new ShareGroupDescribeRequestData().setGroupIds(List.of(group)))
              .thenCompose(described -> {
                var local = ((ShareGroupDescribeResponseData) described).groups().getFirst();
                if (local.errorCode() == Errors.GROUP_ID_NOT_FOUND.code()) {
                  copied.remove(group);
                } else {
                  Requests.check(local.errorCode(), "describe the share group " + group);
                }
                var activity =
                    new GroupActivity(
                        group,
                        GroupActivity.SHARE,
                        local.members().size(),
                        local.assignmentEpoch(),
                        List.of(),
                        List.of(),
                        List.of(),
                        List.of(),
                        List.of(),
                        0);
                var owners = new GroupOwners(host, link);
                if (runsInBothClusters(activity, starts) && owners.get(group).isCopied()) {
                  return owners.put(group, owners.get(group).to(Owner.LOCAL));
                }
                if (!owners.observer().apply(activity).isCopied()) {
                  skipped.add(group);
                  return completedFuture(null);
                }
                link.requireCurrent(host.image());
                return send(coordinator.nodeId(), group, starts);
              });
        });
  }

  /// Whether members have stayed here for long after the group advanced at the source.
  private boolean runsInBothClusters(GroupActivity group, Map<TopicPartition, Long> starts) {
    if (group.members() == 0) {
      overlaps.remove(group.id());
      return false;
    }
    if (overlaps.get(group.id()) instanceof Overlap first
        && starts.entrySet().stream()
            .anyMatch(
                it -> it.getValue() > first.starts.getOrDefault(it.getKey(), Long.MAX_VALUE))) {
      return host.nanos() - first.unchangedNanos > MOVE_NANOS;
    }
    overlaps.put(group.id(), new Overlap(starts, host.nanos()));
    return false;
  }

  private CompletableFuture<Void> send(
      int coordinator, String group, Map<TopicPartition, Long> starts) {
    Map<TopicPartition, Long> changes = new LinkedHashMap<>(starts);
    Map<TopicPartition, Long> known = copied.computeIfAbsent(group, _ -> new HashMap<>());
    changes.entrySet().removeAll(known.entrySet());
    if (changes.isEmpty()) {
      return completedFuture(null);
    }
    sent.put(group, starts);
    String action = "copy the share group " + group;
    return host.brokers()
        .client()
        .send(coordinator, GroupOffsets.resetShareGroup(group, changes))
        .thenAccept(message -> {
          var response = (AlterShareGroupOffsetsResponseData) message;
          if (response.errorCode() == Errors.NON_EMPTY_GROUP.code()
              || response.errorCode() == Errors.GROUP_ID_NOT_FOUND.code()) {
            skipped.add(group);
            return;
          }
          check(response, action);
          skipped.remove(group);
          known.putAll(changes);
        });
  }

  static void check(ApiMessage response, String action) {
    GroupOffsets.resetErrors(response).forEach(error -> Requests.check(error.code(), action));
  }
}
