package io.millrace.management.lag;

import io.millrace.admin.group.GroupRebalances;
import io.millrace.admin.group.GroupSnapshot;
import io.millrace.admin.report.BrokerReports;
import io.millrace.admin.report.CoordinatedGroup;
import io.millrace.coordination.group.GroupCoordinatorHost;
import io.millrace.coordination.group.GroupSummary;
import io.millrace.coordination.group.GroupView;
import io.millrace.coordination.group.rebalance.RebalanceHistory;
import io.millrace.peer.Leaders;
import io.millrace.runtime.EventLoop;
import io.millrace.spi.management.OperationContext;
import io.millrace.spi.management.OperationRegistry;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.image.MetadataImage;

/// Reads the groups that this broker coordinates, in short steps of the coordinator. Serves
/// `groups` and `rebalances`.
public record GroupReports(
    int nodeId, Supplier<MetadataImage> image, GroupCoordinatorHost coordinator, EventLoop loop) {
  private static final int BATCH_SIZE = 32;

  /// @param groups live groups first
  /// @param unavailableShards are loading, or moving to another broker
  record Listing(List<GroupSummary> groups, int unavailableShards) {}

  public void register(OperationRegistry registry) {
    registry.perBroker(BrokerReports.GROUPS, _ -> report(), GroupReports::visible);
    registry.perBroker(
        GroupRebalances.OPERATION,
        request -> CompletableFuture.completedFuture(rebalances(request.group()::equals)),
        (_, rows) -> rows);
  }

  public List<GroupRebalances> rebalances(Predicate<String> groups) {
    return coordinator.rebalances().recent().stream()
        .filter(it -> groups.test(it.group()))
        .map(GroupReports::describe)
        .toList();
  }

  private static GroupRebalances describe(RebalanceHistory.Recent recent) {
    return new GroupRebalances(
        recent.group(),
        recent.seriesStartMs(),
        recent.seriesLength(),
        recent.events().stream()
            .map(it ->
                new GroupRebalances.Rebalance(
                    it.timeMs(), it.member(), it.reason(), it.durationMs()))
            .toList());
  }

  /// Fails if a shard is unavailable.
  public CompletableFuture<List<GroupSummary>> listAll() {
    return list(Set.of(), Set.of())
        .thenApply(listing -> {
          requireLoaded(listing.unavailableShards == 0);
          return listing.groups;
        });
  }

  /// See [GroupCoordinatorHost#list].
  CompletableFuture<Listing> list(Set<String> groups, Set<String> topics) {
    List<GroupSummary> found = new ArrayList<>();
    CompletableFuture<Integer> failures = CompletableFuture.completedFuture(0);
    for (var leader : Leaders.coordinators(image.get()).entrySet()) {
      if (leader.getValue() == nodeId) {
        var shard = new TopicPartition(Topic.GROUP_METADATA_TOPIC_NAME, leader.getKey());
        failures =
            failures.thenComposeAsync(
                before ->
                    coordinator
                        .list(shard, groups, topics)
                        .thenAccept(found::addAll)
                        .handle((_, failure) -> failure == null ? before : before + 1),
                loop);
      }
    }
    return failures.thenApplyAsync(
        count -> new Listing(found.stream().sorted(GroupSummary.LIVE_FIRST).toList(), count), loop);
  }

  /// Reads groups in order until they have `maxPartitions` in total. Omits those that have moved.
  CompletableFuture<List<GroupView>> read(List<GroupSummary> groups, long maxPartitions) {
    return read(groups.iterator(), maxPartitions, new ArrayList<>());
  }

  private CompletableFuture<List<GroupView>> read(
      Iterator<GroupSummary> groups, long maxPartitions, List<GroupView> views) {
    if (!groups.hasNext() || maxPartitions <= 0) {
      return CompletableFuture.completedFuture(views);
    }
    List<CompletableFuture<GroupView>> batch = new ArrayList<>();
    while (groups.hasNext() && batch.size() < BATCH_SIZE) {
      batch.add(coordinator.read(groups.next()));
    }
    return CompletableFuture.allOf(batch.toArray(CompletableFuture<?>[]::new))
        .exceptionally(_ -> null)
        .thenComposeAsync(
            _ -> {
              long remaining = maxPartitions;
              for (CompletableFuture<GroupView> read : batch) {
                if (remaining > 0 && !read.isCompletedExceptionally()) {
                  GroupView view = read.resultNow();
                  views.add(view);
                  remaining -= Math.max(1, Math.max(view.offsets().size(), view.assigned().size()));
                }
              }
              return read(groups, remaining, views);
            },
            loop);
  }

  private CompletableFuture<List<CoordinatedGroup>> report() {
    return listAll()
        .thenCompose(groups ->
            read(groups, Long.MAX_VALUE)
                .thenApply(views -> {
                  requireLoaded(views.size() == groups.size());
                  return views.stream()
                      .filter(GroupReports::commitsOffsets)
                      .map(it ->
                          new CoordinatedGroup(
                              it.id(),
                              GroupType.parse(it.type()),
                              GroupState.parse(it.state()),
                              it.offsets(),
                              it.assigned()))
                      .toList();
                }));
  }

  private static void requireLoaded(boolean loaded) {
    if (!loaded) {
      throw Errors.COORDINATOR_LOAD_IN_PROGRESS.exception();
    }
  }

  static boolean commitsOffsets(GroupView group) {
    return GroupSnapshot.commitsOffsets(GroupType.parse(group.type()), group.protocol());
  }

  private static List<CoordinatedGroup> visible(
      OperationContext context, List<CoordinatedGroup> groups) {
    return groups.stream()
        .filter(group -> context.sees(ResourceType.GROUP, group.id()))
        .map(group -> group.restrictedTo(it -> context.seesTopic(it.topic())))
        .toList();
  }
}
