package io.millrace.server.management;

import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.admin.api.RequestParser;
import io.millrace.admin.group.GroupProgress;
import io.millrace.admin.group.LagReport;
import io.millrace.admin.report.BrokerReports;
import io.millrace.admin.report.CoordinatedGroup;
import io.millrace.admin.report.LedPartition;
import io.millrace.admin.topic.LogRange;
import io.millrace.network.management.OperationContext;
import io.millrace.network.management.OperationDispatcher;
import io.millrace.network.management.OperationHandler;
import io.millrace.security.Caller;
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
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;

/// Serves `lag` from two reports: committed offsets first, then the ends of their partitions.
public record LagHandler(OperationDispatcher dispatcher, Supplier<MetadataImage> image)
    implements OperationHandler<LagReport.Request, LagReport> {

  @Override
  public CompletionStage<LagReport> handle(OperationContext context, LagReport.Request request) {
    Set<String> named = new TreeSet<>(request.group());
    named.forEach(id -> context.require(AclOperation.DESCRIBE, ResourceType.GROUP, id));
    Caller node = context.caller().node();
    return dispatcher
        .read(node, BrokerReports.GROUPS, new NoParameters())
        .thenCompose(
            all -> lag(node, named, all.map(groups -> GroupReports.visible(context, groups))));
  }

  private CompletionStage<LagReport> lag(
      Caller node, Set<String> named, ClusterReport<List<CoordinatedGroup>> coordinators) {
    // By id, since two brokers may report a group whose coordinator is moving.
    Map<String, CoordinatedGroup> groups = new TreeMap<>();
    coordinators.brokers().values().stream()
        .flatMap(List::stream)
        .filter(group -> group.type() != GroupType.SHARE)
        .filter(group -> named.isEmpty() || named.contains(group.id()))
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
      List<LagReport.Group> rows = rows(groups.values(), ends);
      boolean allGroups = allResponded || !named.isEmpty();
      return new LagReport(
          allGroups && rows.stream().allMatch(it -> it.lag() != null), rows, unavailable);
    });
  }

  private static List<LagReport.Group> rows(
      Collection<CoordinatedGroup> groups, ClusterReport<List<LedPartition>> leaders) {
    Map<TopicPartition, LogRange> ranges = new LinkedHashMap<>();
    leaders.brokers().values().stream()
        .flatMap(List::stream)
        .forEach(it -> ranges.put(it.id(), new LogRange(it.start(), it.end())));
    return groups.stream()
        .map(it ->
            LagReport.Group.of(
                it.id(),
                it.type(),
                it.state(),
                GroupProgress.of(it.committed(), it.assigned(), ranges)))
        .toList();
  }

  /// A classic group's assignment is written by a client, and may name any partition.
  private boolean exists(TopicPartition partition) {
    TopicImage topic = image.get().topics().getTopic(partition.topic());
    return topic != null && topic.partitions().containsKey(partition.partition());
  }

  private boolean coversAllCoordinators(Set<Integer> brokers) {
    TopicImage offsets = image.get().topics().getTopic(Topic.GROUP_METADATA_TOPIC_NAME);
    return offsets == null
        || offsets.partitions().values().stream().allMatch(it -> brokers.contains(it.leader));
  }
}
