package io.millrace.management;

import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.admin.api.RequestParser;
import io.millrace.admin.group.GroupProgress;
import io.millrace.admin.group.LagReport;
import io.millrace.admin.report.BrokerReports;
import io.millrace.admin.report.CoordinatedGroup;
import io.millrace.admin.report.LedPartition;
import io.millrace.admin.topic.LogRange;
import io.millrace.metadata.peer.Leaders;
import io.millrace.security.Caller;
import io.millrace.spi.management.BrokerFanOut;
import io.millrace.spi.management.OperationContext;
import io.millrace.spi.management.OperationDispatcher;
import io.millrace.spi.management.OperationHandler;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.jspecify.annotations.Nullable;

/// Serves `lag` from two reports: committed offsets first, then the ends of their partitions.
///
/// @param brokers separate connections for share groups, whose offsets may be slow to read
public record LagHandler(
    OperationDispatcher dispatcher, BrokerFanOut brokers, Supplier<MetadataImage> image)
    implements OperationHandler<LagReport.Request, LagReport> {

  @Override
  public CompletionStage<LagReport> handle(OperationContext context, LagReport.Request request) {
    Set<String> named = new TreeSet<>(request.group());
    named.forEach(id -> context.require(AclOperation.DESCRIBE, ResourceType.GROUP, id));
    Caller node = context.caller().node();
    return dispatcher
        .read(node, BrokerReports.GROUPS, new NoParameters())
        .thenApply(all -> all.map(groups -> GroupReports.visible(context, groups)))
        .thenCompose(all ->
            ShareOffsets.read(brokers, all.map(groups -> shareGroups(groups, named)).brokers())
                .thenCompose(shares -> lag(context, named, all, shares)));
  }

  private static List<String> shareGroups(List<CoordinatedGroup> groups, Set<String> named) {
    return groups.stream()
        .filter(group -> group.type() == GroupType.SHARE)
        .map(CoordinatedGroup::id)
        .filter(id -> named.isEmpty() || named.contains(id))
        .toList();
  }

  private CompletionStage<LagReport> lag(
      OperationContext context,
      Set<String> named,
      ClusterReport<List<CoordinatedGroup>> coordinators,
      Map<String, ShareOffsets> shares) {
    Caller node = context.caller().node();
    // By id, since two brokers may report a group whose coordinator is moving.
    Map<String, CoordinatedGroup> groups = new TreeMap<>();
    coordinators.brokers().values().stream()
        .flatMap(List::stream)
        .filter(group -> named.isEmpty() || named.contains(group.id()))
        .map(group ->
            shares.get(group.id()) instanceof ShareOffsets share
                ? new CoordinatedGroup(
                        group.id(), group.type(), group.state(), share.starts(), group.assigned())
                    .restrictedTo(it -> context.seesTopic(it.topic()))
                : group)
        .forEach(group -> groups.put(group.id(), group.restrictedTo(this::exists)));
    boolean allResponded = coversAllCoordinators(coordinators.brokers().keySet());
    for (String id : named) {
      if (!groups.containsKey(id)) {
        throw allResponded
            ? new GroupIdNotFoundException("Unknown group " + RequestParser.quote(id) + ".")
            : new CoordinatorNotAvailableException(
                "Group "
                    + RequestParser.quote(id)
                    + " may be on an unavailable broker: "
                    + coordinators.unavailable());
      }
    }
    List<String> topics =
        groups.values().stream()
            .flatMap(group ->
                Stream.concat(group.committed().keySet().stream(), group.assigned().stream()))
            .map(TopicPartition::topic)
            .distinct()
            .toList();
    CompletionStage<ClusterReport<List<LedPartition>>> leaders =
        topics.isEmpty()
            ? CompletableFuture.completedFuture(coordinators.map(_ -> List.of()))
            : dispatcher.read(node, BrokerReports.PARTITIONS, new BrokerReports.Topics(topics));
    return leaders.thenApply(ends -> {
      SortedMap<Integer, String> unavailable = new TreeMap<>(coordinators.unavailable());
      unavailable.putAll(ends.unavailable());
      List<LagReport.Group> rows = rows(groups.values(), shares, ends);
      boolean allGroups = allResponded || !named.isEmpty();
      return new LagReport(
          allGroups && rows.stream().allMatch(it -> it.lag() != null), rows, unavailable);
    });
  }

  private static List<LagReport.Group> rows(
      Collection<CoordinatedGroup> groups,
      Map<String, ShareOffsets> shares,
      ClusterReport<List<LedPartition>> leaders) {
    Map<TopicPartition, LogRange> ranges = new LinkedHashMap<>();
    leaders.brokers().values().stream()
        .flatMap(List::stream)
        .forEach(it -> ranges.put(it.id(), new LogRange(it.start(), it.end())));
    return groups.stream().map(it -> row(it, shares.get(it.id()), ranges)).toList();
  }

  private static LagReport.Group row(
      CoordinatedGroup group, @Nullable ShareOffsets share, Map<TopicPartition, LogRange> ranges) {
    if (group.type() == GroupType.SHARE && share == null) {
      return new LagReport.Group(group.id(), group.type(), group.state(), null, 0, List.of());
    }
    GroupProgress progress = GroupProgress.of(group.committed(), group.assigned(), ranges);
    return LagReport.Group.of(
        group.id(),
        group.type(),
        group.state(),
        share == null ? progress : progress.withShareLag(share.lags()));
  }

  /// A classic group's assignment is written by a client, and may name any partition.
  private boolean exists(TopicPartition partition) {
    TopicImage topic = image.get().topics().getTopic(partition.topic());
    return topic != null && topic.partitions().containsKey(partition.partition());
  }

  private boolean coversAllCoordinators(Set<Integer> brokers) {
    return brokers.containsAll(Leaders.coordinators(image.get()).values());
  }
}
