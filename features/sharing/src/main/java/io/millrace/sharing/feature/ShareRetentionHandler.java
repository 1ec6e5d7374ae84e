package io.millrace.sharing.feature;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.Operation;
import io.millrace.admin.report.BrokerReports;
import io.millrace.admin.report.SharePartitionStatus;
import io.millrace.admin.report.ShareRetention;
import io.millrace.coordination.share.FailedRecords;
import io.millrace.coordination.share.SharePosition;
import io.millrace.spi.BrokerContext;
import io.millrace.spi.management.OperationContext;
import io.millrace.spi.management.OperationHandler;
import io.millrace.spi.management.OperationRegistry;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.image.TopicsImage;

/// Serves `share-retention` from two reports: the stored positions of share groups, then the
/// retention of their partitions.
final class ShareRetentionHandler
    implements OperationHandler<SharePartitionStatus.Request, ClusterReport<List<ShareRetention>>> {
  private static final long RECENT_MS = TimeUnit.DAYS.toMillis(1);

  private static final Operation<Operation.NoParameters, ClusterReport<List<SharePosition>>>
      POSITIONS =
          Operation.internal(
              "share-retention/positions", Operation.NoParameters.class, new TypeReference<>() {});
  private static final Operation<BrokerReports.Topics, ClusterReport<List<RetentionForecast>>>
      FORECASTS =
          Operation.internal(
              "share-retention/forecasts", BrokerReports.Topics.class, new TypeReference<>() {});

  private final BrokerContext broker;
  private final Function<
          Operation.NoParameters, CompletableFuture<ClusterReport<List<SharePosition>>>>
      positions;
  private final Function<
          BrokerReports.Topics, CompletableFuture<ClusterReport<List<RetentionForecast>>>>
      forecasts;

  ShareRetentionHandler(BrokerContext broker, OperationRegistry registry) {
    this.broker = broker;
    positions = registry.collector(POSITIONS, _ -> broker.shares().positions());
    forecasts =
        registry.collector(FORECASTS, request -> RetentionForecast.read(broker, request.topic()));
  }

  @Override
  public CompletionStage<ClusterReport<List<ShareRetention>>> handle(
      OperationContext context, SharePartitionStatus.Request request) {
    return read(context, request.group(), this::row)
        .thenApply(report ->
            report.map(rows ->
                rows.stream()
                    .filter(it -> it.expiring() + it.deleted() + it.failed() + it.failedLost() > 0)
                    .toList()));
  }

  /// One row for each share-partition that the caller may see, by leader.
  ///
  /// @param groups empty for all
  <T> CompletionStage<ClusterReport<List<T>>> read(
      OperationContext context,
      List<String> groups,
      BiFunction<RetentionForecast, SharePosition, T> row) {
    return positions
        .apply(new Operation.NoParameters())
        .thenCompose(coordinators -> {
          var selected = select(context, Set.copyOf(groups), coordinators);
          if (selected.isEmpty()) {
            return CompletableFuture.completedFuture(coordinators.map(_ -> List.<T>of()));
          }
          var topics = selected.keySet().stream().map(TopicPartition::topic).distinct().toList();
          return forecasts
              .apply(new BrokerReports.Topics(topics))
              .thenApply(leaders -> {
                leaders.unavailable().putAll(coordinators.unavailable());
                leaders.brokers().keySet().removeAll(coordinators.unavailable().keySet());
                return leaders.map(logs -> rows(logs, selected, row));
              });
        })
        .thenApply(report -> report.mapReasons(context::redact));
  }

  /// By partition and group, since two brokers may report a state whose coordinator is moving.
  private Map<TopicPartition, Map<String, SharePosition>> select(
      OperationContext context, Set<String> groups, ClusterReport<List<SharePosition>> all) {
    TopicsImage topics = broker.clientImage().get().topics();
    Map<TopicPartition, Map<String, SharePosition>> selected = new LinkedHashMap<>();
    for (SharePosition position : all.brokers().values().stream().flatMap(List::stream).toList()) {
      TopicImage topic = topics.getTopic(Uuid.fromString(position.topicId()));
      if (topic != null
          && (groups.isEmpty() || groups.contains(position.group()))
          && context.seesTopic(topic.name())
          && context.sees(ResourceType.GROUP, position.group())) {
        selected
            .computeIfAbsent(
                new TopicPartition(topic.name(), position.partition()), _ -> new TreeMap<>())
            .put(position.group(), position);
      }
    }
    return selected;
  }

  private static <T> List<T> rows(
      List<RetentionForecast> logs,
      Map<TopicPartition, Map<String, SharePosition>> selected,
      BiFunction<RetentionForecast, SharePosition, T> row) {
    return logs.stream()
        .flatMap(log ->
            selected.getOrDefault(log.id(), Map.of()).values().stream()
                .map(it -> row.apply(log, it)))
        .toList();
  }

  private ShareRetention row(RetentionForecast log, SharePosition position) {
    // A leader counts deleted records only when the group fetches.
    long uncounted = position.unfinishedBelow(log.logStart());
    long ageMs = broker.world().clock().wallMs() - position.history().deletedAtMs();
    FailedRecords kept = position.failed().within(log.logStart(), Long.MAX_VALUE);
    return new ShareRetention(
        position.group(),
        log.id().topic(),
        position.partition(),
        position.unfinishedBelow(log.expiringBelow()) - uncounted,
        position.history().deleted() + uncounted,
        uncounted > 0 || ageMs < RECENT_MS,
        kept.count(),
        kept.within(0, log.expiringBelow()).count(),
        kept.lost() + position.failed().count() - kept.count(),
        kept.ranges().stream()
            .limit(ShareRetention.MAX_LISTED_RANGES)
            .map(it -> new ShareRetention.Offsets(it.start(), it.end() - 1))
            .toList());
  }
}
