package io.millrace.sharing.feature;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.Operation;
import io.millrace.admin.report.ShareRetry;
import io.millrace.coordination.share.FailedRecords;
import io.millrace.coordination.share.SharePosition;
import io.millrace.sharing.window.DeliveryWindow;
import io.millrace.spi.BrokerContext;
import io.millrace.spi.management.ChangeHandler;
import io.millrace.spi.management.OperationContext;
import io.millrace.spi.management.OperationRegistry;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.BrokerNotAvailableException;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.server.share.SharePartitionKey;

/// Serves `share-retry`. The coordinators rewrite the group's state, and then its leaders load it
/// again. Until then, their writes are fenced.
final class ShareRetryHandler implements ChangeHandler<ShareRetry.Request, ShareRetry> {
  record Group(String id) {}

  /// Returns the number of share-partitions that the broker has changed.
  private static final Operation<ShareRetry, ClusterReport<Long>> REWRITE =
      Operation.internal("share-retry/rewrite", ShareRetry.class, new TypeReference<>() {});

  private static final Operation<Group, ClusterReport<Boolean>> VERIFY =
      Operation.internal("share-retry/verify", Group.class, new TypeReference<>() {});

  private final BrokerContext broker;
  private final ShareRetentionHandler positions;
  private final Function<ShareRetry, CompletableFuture<ClusterReport<Long>>> rewrite;
  private final Function<Group, CompletableFuture<ClusterReport<Boolean>>> verify;

  /// @param verifyState makes this broker's share-partitions of a group read their state
  ShareRetryHandler(
      BrokerContext broker,
      OperationRegistry registry,
      ShareRetentionHandler positions,
      Consumer<String> verifyState) {
    this.broker = broker;
    this.positions = positions;
    rewrite = registry.collector(REWRITE, this::rewriteLocal);
    verify =
        registry.collector(
            VERIFY,
            group -> {
              verifyState.accept(group.id());
              return CompletableFuture.completedFuture(true);
            });
  }

  @Override
  public CompletionStage<ShareRetry> plan(OperationContext context, ShareRetry.Request request) {
    return positions
        .read(context, List.of(request.group()), (log, it) -> plan(log, it, request.discards()))
        .thenApply(report -> {
          requireAll(report);
          List<ShareRetry.Partition> partitions =
              report.brokers().values().stream()
                  .flatMap(List::stream)
                  .filter(it -> it.records() + it.remaining() + it.lost() > 0)
                  .filter(it -> request.topic().isEmpty() || request.topic().contains(it.topic()))
                  .sorted(
                      Comparator.comparing(ShareRetry.Partition::topic)
                          .thenComparingInt(ShareRetry.Partition::partition))
                  .toList();
          partitions.forEach(
              it -> context.require(AclOperation.READ, ResourceType.TOPIC, it.topic()));
          return new ShareRetry(request.group(), request.discards(), partitions);
        });
  }

  private static ShareRetry.Partition plan(
      RetentionForecast log, SharePosition position, boolean discard) {
    FailedRecords all = position.failed();
    FailedRecords kept = all.within(log.logStart(), Long.MAX_VALUE);
    FailedRecords taken =
        discard ? kept : kept.fitting(DeliveryWindow.MAX_RANGES - position.maxBatches());
    return new ShareRetry.Partition(
        log.id().topic(),
        position.partition(),
        log.logStart(),
        taken.ranges().isEmpty() ? log.logStart() : taken.ranges().getLast().end(),
        taken.count(),
        kept.count() - taken.count(),
        all.lost() + all.count() - kept.count());
  }

  /// The first round finds brokers of earlier releases, whose writes could not be fenced. The last
  /// also runs for an empty plan, since an earlier attempt may have ended before it.
  @Override
  public CompletionStage<?> apply(OperationContext context, String id, ShareRetry plan) {
    Group group = new Group(plan.group());
    return verify
        .apply(group)
        .thenAccept(ShareRetryHandler::requireAll)
        .thenCompose(_ -> rewrite.apply(plan))
        .thenCompose(changed ->
            verify
                .apply(group)
                .thenAccept(verified -> {
                  requireAll(verified);
                  if (changed.brokers().values().stream().mapToLong(it -> it).sum()
                      < plan.partitions().size()) {
                    throw new BrokerNotAvailableException(
                        "A share coordinator is unavailable. Try again.");
                  }
                }));
  }

  private CompletionStage<Long> rewriteLocal(ShareRetry plan) {
    CompletableFuture<Long> changed = CompletableFuture.completedFuture(0L);
    for (ShareRetry.Partition it : plan.partitions()) {
      TopicImage topic = broker.clientImage().get().topics().getTopic(it.topic());
      if (topic != null) {
        var key = SharePartitionKey.getInstance(plan.group(), topic.id(), it.partition());
        var retried = new SharePosition.Range(plan.discard() ? it.end() : it.start(), it.end());
        changed =
            changed.thenCombine(
                broker.shares().retry(key, retried, DeliveryWindow.MAX_RANGES),
                (count, done) -> done ? count + 1 : count);
      }
    }
    return changed;
  }

  private static void requireAll(ClusterReport<?> report) {
    report
        .unavailable()
        .forEach((id, reason) -> {
          if (!reason.equals(ClusterReport.FENCED)) {
            throw new BrokerNotAvailableException(
                "This needs all running brokers, with release 0.9 or later. Broker %s: %s"
                    .formatted(id, reason));
          }
        });
  }

  @Override
  public AuditEntry auditEntry(ShareRetry.Request request) {
    return new AuditEntry(
        ResourceType.GROUP,
        request.group(),
        request.discards() ? "discard failed records" : "retry failed records");
  }
}
