package io.millrace.management.lag;

import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.RequestParser;
import io.millrace.admin.group.GroupProgress;
import io.millrace.admin.group.GroupSnapshot;
import io.millrace.admin.group.LagReport;
import io.millrace.admin.group.LagSnapshot;
import io.millrace.management.lag.LagService.Query;
import io.millrace.peer.Leaders;
import io.millrace.spi.management.BrokerFanOut;
import io.millrace.spi.management.OperationContext;
import io.millrace.spi.management.OperationDispatcher;
import io.millrace.spi.management.OperationRegistry;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.apache.kafka.common.resource.ResourceType;

/// Serves `lag` and `lag-snapshot` from the [LagService] of each broker.
public record LagHandler(OperationDispatcher dispatcher, BrokerFanOut brokers, LagLookups lookups) {
  public void register(OperationRegistry registry) {
    registry.read(LagReport.OPERATION, this::lag);
    registry.read(LagSnapshot.OPERATION, this::snapshot);
  }

  /// Reports the named groups and all that may read one of the topics, or else all groups.
  public CompletableFuture<LagReport> report(
      OperationContext context, List<String> groups, List<String> topics) {
    return collect(context, new Query(groups, topics, false))
        .thenApply(parts -> report(merge(context, parts), parts.unavailable()));
  }

  private CompletableFuture<LagSnapshot> snapshot(
      OperationContext context, LagReport.Request request) {
    var query = new Query(authorized(context, request), List.of(), true);
    return collect(context, query)
        .thenApply(parts -> {
          if (parts.unavailable().containsValue(BrokerFanOut.UNSUPPORTED)) {
            throw new ResourceNotFoundException(
                "A broker runs Apache Kafka or a release before 0.8. Use the operation lag.");
          }
          return merge(context, parts);
        });
  }

  private CompletableFuture<LagReport> lag(OperationContext context, LagReport.Request request) {
    List<String> named = authorized(context, request);
    return collect(context, new Query(named, List.of(), false))
        .thenApply(parts -> {
          LagSnapshot merged = merge(context, parts);
          LagReport report = report(merged, parts.unavailable());
          var missing = new TreeSet<>(named);
          report.groups().forEach(it -> missing.remove(it.group()));
          if (!missing.isEmpty()) {
            String id = RequestParser.quote(missing.first());
            throw merged.complete()
                ? new GroupIdNotFoundException("Unknown group " + id + ".")
                : new CoordinatorNotAvailableException(
                    "Group " + id + " may be on an unavailable broker: " + parts.unavailable());
          }
          return named.isEmpty()
              ? report
              : new LagReport(allKnown(report.groups()), report.groups(), report.unavailable());
        });
  }

  private static List<String> authorized(OperationContext context, LagReport.Request request) {
    request.group().forEach(id -> context.require(AclOperation.DESCRIBE, ResourceType.GROUP, id));
    return request.group();
  }

  private CompletableFuture<ClusterReport<LagSnapshot>> collect(
      OperationContext context, Query query) {
    return brokers.collect(broker -> read(context, broker, query));
  }

  private CompletableFuture<LagSnapshot> read(OperationContext context, int broker, Query query) {
    return brokers.isSelf(broker)
        ? dispatcher.read(context.caller().node(), LagService.OPERATION, query)
        : brokers.call(broker, LagService.OPERATION, query);
  }

  private LagSnapshot merge(OperationContext context, ClusterReport<LagSnapshot> parts) {
    Collection<Integer> coordinators = Leaders.coordinators(lookups.image().get()).values();
    Map<String, Boolean> visible = new HashMap<>();
    return LagSnapshot.merge(
            parts.brokers().values(), parts.brokers().keySet().containsAll(coordinators))
        .restrictedTo(
            id -> context.sees(ResourceType.GROUP, id),
            it -> visible.computeIfAbsent(it.topic(), context::seesTopic));
  }

  private static LagReport report(LagSnapshot snapshot, SortedMap<Integer, String> unavailable) {
    Map<String, LagReport.Group> rows = new TreeMap<>();
    snapshot
        .unreadable()
        .forEach(it ->
            rows.put(
                it.id(), new LagReport.Group(it.id(), it.type(), it.state(), null, 0, List.of())));
    for (GroupSnapshot group : snapshot.groups()) {
      GroupProgress progress =
          group
              .progress(snapshot.ranges())
              .filter(it -> group.type() != GroupType.SHARE || it.committed() != null);
      rows.put(group.id(), LagReport.Group.of(group.id(), group.type(), group.state(), progress));
    }
    return new LagReport(
        snapshot.complete() && allKnown(rows.values()), List.copyOf(rows.values()), unavailable);
  }

  private static boolean allKnown(Collection<LagReport.Group> rows) {
    return rows.stream().allMatch(it -> it.lag() != null);
  }
}
