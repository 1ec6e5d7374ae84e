package io.millrace.management.review;

import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.Operation;
import io.millrace.admin.change.Change;
import io.millrace.admin.change.Change.AddPartitions;
import io.millrace.admin.change.Change.DeleteTopic;
import io.millrace.admin.change.Rules;
import io.millrace.admin.change.SettingRules;
import io.millrace.admin.change.Usage;
import io.millrace.admin.group.LagReport;
import io.millrace.admin.plan.Review;
import io.millrace.admin.report.BrokerReports;
import io.millrace.admin.report.LedPartition;
import io.millrace.admin.report.SharePartitionStatus;
import io.millrace.admin.topic.LogRange;
import io.millrace.admin.trash.TrashOperations;
import io.millrace.config.NodeConfig;
import io.millrace.config.builtin.Features;
import io.millrace.management.lag.LagHandler;
import io.millrace.security.Caller;
import io.millrace.spi.InternalTopic;
import io.millrace.spi.management.Deadlines;
import io.millrace.spi.management.OperationContext;
import io.millrace.spi.management.OperationDispatcher;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.image.MetadataImage;

/// Reviews changes with the rules of all features. Thread-safe.
public record Reviewer(
    Supplier<MetadataImage> images,
    NodeConfig node,
    OperationDispatcher dispatcher,
    LagHandler lag) {

  /// Below the time that the command waits for a review.
  private static final int USAGE_TIMEOUT_MS = 3_500;

  /// Loaded by the first review, not by the node's start.
  private static final class AllRules {
    static final Rules RULES = Features.reviewRules();
  }

  public MetadataFacts facts() {
    return new MetadataFacts(images.get(), node);
  }

  public static Review review(Change change, MetadataFacts facts, Usage usage) {
    Optional<String> refusal = Optional.empty();
    if (change instanceof DeleteTopic(String topic)) {
      refusal =
          Features.internalTopic(topic).flatMap(it -> it.deletionError(facts.node().values()));
    } else if (change instanceof AddPartitions growth) {
      refusal = Features.internalTopic(growth.topic()).flatMap(InternalTopic::expansionError);
    }
    return refusal
        .map(Review::refused)
        .orElseGet(() -> AllRules.RULES.review(change, facts, usage));
  }

  /// For the controller, which also receives requests through brokers that do not review them.
  public static ApiError refusal(Change change, MetadataFacts facts) {
    if (change.resource().type() != ConfigResource.Type.TOPIC) {
      return ApiError.NONE;
    }
    List<String> refusals = review(change, facts, Usage.UNKNOWN).refusals();
    return refusals.isEmpty()
        ? ApiError.NONE
        : new ApiError(Errors.POLICY_VIOLATION, String.join(" ", refusals));
  }

  /// Reads the usage that these changes depend on. Never fails: a missing part stays unknown.
  CompletableFuture<Usage> usage(OperationContext context, List<Change> changes) {
    MetadataFacts facts = facts();
    Caller self = context.caller().node();
    List<String> topics =
        changes.stream()
            .filter(it -> SettingRules.removesRecords(it, facts))
            .map(it -> it.resource().name())
            .toList();
    List<String> groups =
        changes.stream()
            .map(Change::resource)
            .filter(it -> it.type() == ConfigResource.Type.GROUP)
            .map(ConfigResource::name)
            .toList();
    boolean offsets = changes.stream().anyMatch(Change.OfGroup.class::isInstance);
    var ranges =
        read(
            !topics.isEmpty(),
            () ->
                dispatcher.read(self, BrokerReports.PARTITIONS, new BrokerReports.Topics(topics)));
    var letters =
        read(
            !offsets && !groups.isEmpty(),
            () ->
                dispatcher.read(
                    self,
                    SharePartitionStatus.OPERATION,
                    new SharePartitionStatus.Request(groups)));
    var lags =
        read(
            !groups.isEmpty() || !topics.isEmpty(),
            () ->
                lag.report(
                    new OperationContext(self, context.authorization(), Set.of()), groups, topics));
    var trash =
        read(
            changes.stream().anyMatch(it -> removesLater(it, facts)),
            () -> dispatcher.read(self, TrashOperations.LIST, new Operation.NoParameters()));
    var usage =
        ranges.thenCompose(led ->
            lags.thenCombine(
                letters,
                (report, shares) ->
                    new Usage(
                        led.map(Reviewer::ranges).orElse(Map.of()),
                        report.map(Reviewer::byId).orElse(Map.of()),
                        report.map(LagReport::complete).orElse(false),
                        shares.stream()
                            .flatMap(it -> it.brokers().values().stream())
                            .flatMap(List::stream)
                            .toList())));
    return usage.thenCombine(
        trash, (known, listed) -> listed.map(it -> known.withTrash(it.entries())).orElse(known));
  }

  /// Whether the change has an undo command that cannot name the removed records.
  private static boolean removesLater(Change change, MetadataFacts facts) {
    return (change instanceof Change.Configure || change instanceof Change.ElectUnclean)
        && review(change, facts, Usage.UNKNOWN).risks().stream().anyMatch(it -> it.undo() != null);
  }

  private <T> CompletableFuture<Optional<T>> read(
      boolean needed, Supplier<CompletionStage<T>> request) {
    return needed
        ? Deadlines.run(dispatcher.loop(), USAGE_TIMEOUT_MS, request)
            .handle((value, _) -> Optional.ofNullable(value))
        : CompletableFuture.completedFuture(Optional.empty());
  }

  private static Map<TopicPartition, LogRange> ranges(ClusterReport<List<LedPartition>> report) {
    Map<TopicPartition, LogRange> ranges = new HashMap<>();
    report
        .brokers()
        .values()
        .forEach(
            rows -> rows.forEach(it -> ranges.put(it.id(), new LogRange(it.start(), it.end()))));
    return ranges;
  }

  private static Map<String, LagReport.Group> byId(LagReport report) {
    Map<String, LagReport.Group> groups = new TreeMap<>();
    report.groups().forEach(it -> groups.put(it.group(), it));
    return groups;
  }
}
