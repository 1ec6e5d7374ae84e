package io.millrace.management;

import io.millrace.admin.group.GroupSnapshot;
import io.millrace.admin.report.BrokerReports;
import io.millrace.admin.report.CoordinatedGroup;
import io.millrace.coordination.group.GroupView;
import io.millrace.replication.Partitions;
import io.millrace.replication.hosted.HostedTopic;
import io.millrace.replication.partition.Partition;
import io.millrace.runtime.EventLoop;
import io.millrace.spi.management.OperationContext;
import io.millrace.spi.management.OperationRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.resource.ResourceType;

/// Serves `groups`.
///
/// @param shard reads the groups of one partition of the offsets topic; fails while it is loading
public record GroupReports(
    Partitions partitions,
    Function<TopicPartition, CompletionStage<List<GroupView>>> shard,
    EventLoop loop) {

  public void register(OperationRegistry registry) {
    registry.perBroker(BrokerReports.GROUPS, _ -> report(), GroupReports::visible);
  }

  private CompletionStage<List<CoordinatedGroup>> report() {
    return collect(GroupReports::add);
  }

  /// Reads one shard at a time, so that their loops serve clients in between.
  <T> CompletionStage<List<T>> collect(BiConsumer<List<T>, GroupView> add) {
    List<T> groups = new ArrayList<>();
    CompletionStage<?> read = CompletableFuture.completedFuture(groups);
    HostedTopic offsets = partitions.table().topic(Topic.GROUP_METADATA_TOPIC_NAME);
    for (int i = 0; offsets != null && i < offsets.bound(); i++) {
      Partition partition = offsets.partition(i);
      if (partition != null && partition.isLeader()) {
        read =
            read.thenCompose(_ -> shard.apply(partition.topicPartition()))
                .thenAcceptAsync(views -> views.forEach(view -> add.accept(groups, view)), loop);
      }
    }
    return read.thenApply(_ -> groups);
  }

  private static void add(List<CoordinatedGroup> groups, GroupView group) {
    GroupType type = GroupType.parse(group.type());
    if (GroupSnapshot.commitsOffsets(type, group.protocol())) {
      groups.add(
          new CoordinatedGroup(
              group.id(),
              type,
              GroupState.parse(group.state()),
              group.offsets(),
              group.assigned()));
    }
  }

  static List<CoordinatedGroup> visible(OperationContext context, List<CoordinatedGroup> groups) {
    return groups.stream()
        .filter(group -> context.may(AclOperation.DESCRIBE, ResourceType.GROUP, group.id()))
        .map(group -> group.restrictedTo(it -> context.seesTopic(it.topic())))
        .toList();
  }
}
