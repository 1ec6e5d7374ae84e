package io.millrace.trash.feature;

import io.millrace.admin.api.RequestParser;
import io.millrace.admin.plan.Review;
import io.millrace.admin.plan.Risk;
import io.millrace.admin.trash.TrashEntry;
import io.millrace.admin.trash.TrashOperations.Restore;
import io.millrace.admin.trash.TrashOperations.RestorePlan;
import io.millrace.log.config.LogConfig;
import io.millrace.metadata.controller.OutdatedSettings;
import io.millrace.network.request.ErrorResponses;
import io.millrace.spi.BrokerContext;
import io.millrace.spi.MetadataRows;
import io.millrace.spi.management.ChangeHandler;
import io.millrace.spi.management.OperationContext;
import io.millrace.trash.RemoteTrash;
import io.millrace.trash.Trash;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/// Serves `trash/restore`.
///
/// @param running the topics and groups whose entries are being restored or purged; thread-safe
record RestoreHandler(
    BrokerContext broker,
    TrashCalls calls,
    MetadataRows rows,
    ShareStartRestore shares,
    Set<String> running)
    implements ChangeHandler<Restore, RestorePlan> {

  @Override
  public CompletionStage<RestorePlan> plan(OperationContext context, Restore request) {
    if (request.as() != null && !Topic.isValid(request.as())) {
      throw new InvalidRequestException(
          RequestParser.quote(request.as()) + " is not a valid topic name.");
    }
    return find(
        context,
        request.name(),
        request.type(),
        (survey, found) ->
            found.entry().isGroup()
                ? calls
                    .mayHaveOffsets(found.entry().name())
                    .thenApply(replaces -> planGroup(context, found, request, replaces))
                : planTopic(context, survey, found, request));
  }

  private <T> CompletableFuture<T> find(
      OperationContext context,
      String name,
      @Nullable String type,
      BiFunction<Survey, Survey.Found, CompletableFuture<T>> then) {
    return calls
        .survey(null)
        .thenCompose(survey -> {
          Survey.Found found = Survey.choose(survey.select(context, name, type), name);
          return found.entry().isGroup()
              ? then.apply(survey, found)
              : calls
                  .settledSurvey(found.topicId())
                  .thenCompose(detailed ->
                      then.apply(
                          detailed, detailed.select(context, found.entry().id(), null).getFirst()));
        });
  }

  private CompletableFuture<RestorePlan> planTopic(
      OperationContext context, Survey survey, Survey.Found found, Restore request) {
    String name = found.entry().name();
    String target = Objects.requireNonNullElse(request.as(), name);
    context.require(AclOperation.READ, ResourceType.TOPIC, name);
    RemovalRights.require(context, found);
    context.require(AclOperation.WRITE, ResourceType.TOPIC, target);
    if (!context.may(AclOperation.CREATE, ResourceType.CLUSTER, Resource.CLUSTER_NAME)) {
      context.require(AclOperation.CREATE, ResourceType.TOPIC, target);
    }
    if (PendingRestore.find(broker.quorum().image(), target, found)
        instanceof PendingRestore pending) {
      return CompletableFuture.completedFuture(
          planCompletion(context, survey, found, target, pending));
    }
    Map<String, String> settings = TopicRestore.settings(found);
    for (String setting : request.config()) {
      String[] parts = setting.split("=", 2);
      if (parts.length != 2 || !OutdatedSettings.of(Map.of(parts[0], parts[1])).isEmpty()) {
        throw new InvalidRequestException(
            RequestParser.quote(setting) + " is not a valid topic setting. Use KEY=VALUE.");
      }
      settings.put(parts[0], parts[1]);
    }
    return decide(survey, found, target, settings, Set.of())
        .thenApply(restore -> {
          RestorePlan plan = describe(context, survey, restore, settings);
          requireOffsets(
              plan.groups().size() >= Objects.requireNonNullElse(request.minGroups(), 0));
          return plan;
        });
  }

  private static RestorePlan planCompletion(
      OperationContext context,
      Survey survey,
      Survey.Found found,
      String target,
      PendingRestore pending) {
    List<SavedOffsets.Offset> offsets =
        TopicRestore.offsets(survey, found, pending.ends().size()).stream()
            .filter(it -> context.may(AclOperation.READ, ResourceType.GROUP, it.group()))
            .toList();
    return new RestorePlan(
        found.entry(),
        target,
        List.of(),
        Map.of(),
        offsets.stream().map(SavedOffsets.Offset::group).distinct().sorted().toList(),
        List.of(
            "An interrupted restore has created the topic with its records and settings. This one completes it."),
        offsets.stream().anyMatch(SavedOffsets.Offset::share)
            ? Review.of(
                Risk.of(
                    Risk.Kind.LOSES_OFFSETS,
                    found.entry().resource(),
                    "Replaces the start offsets that the share groups have in the new topic, which go to the trash."))
            : Review.SAFE);
  }

  /// All brokers with a group's offsets may have failed, and the new topic cannot get them later.
  private static void requireOffsets(boolean available) {
    if (!available) {
      throw new PolicyViolationException(
          "The offsets of a group in the plan have become unavailable, so nothing was restored. Start any stopped brokers, and repeat the restore.");
    }
  }

  private CompletableFuture<TopicRestore> decide(
      Survey survey,
      Survey.Found found,
      String target,
      Map<String, String> settings,
      Set<Integer> unusable) {
    TopicRestore local =
        TopicRestore.decide(survey, found, target, broker.quorum().image(), unusable);
    LogConfig config = LogConfig.of(broker.settings().get().topicDefaults()).with(settings);
    // A conflict is reported while its entry exists, and its remedy needs only the latest values.
    boolean keepsSuperseded = found.copies().stream().noneMatch(it -> it.cause().isConflict());
    long nowMs = broker.world().clock().wallMs();
    RemoteTrash store = Trash.of(broker.partitions().directories()).remote();
    return MissingRemoteRecords.find(local.partitions(), store, broker.dutyLoop())
        .thenApply(local::withoutMissingRecords)
        .thenCompose(restore ->
            CleanupForecast.of(restore.partitions(), store, broker.dutyLoop())
                .thenApply(forecast ->
                    restore.withCleanup(
                        forecast.review(
                            config,
                            keepsSuperseded,
                            target,
                            nowMs,
                            nowMs + survey.retentionMs()))));
  }

  private RestorePlan describe(
      OperationContext context, Survey survey, TopicRestore restore, Map<String, String> settings) {
    Survey.Found found = restore.source();
    String target = restore.target();
    SortedSet<String> groups = restore.groups();
    List<String> permitted =
        groups.stream()
            .filter(group -> context.may(AclOperation.READ, ResourceType.GROUP, group))
            .toList();
    List<String> notes = new ArrayList<>();
    if (permitted.size() < groups.size()) {
      notes.add("Offsets are restored only for groups that you may read.");
    }
    if (restore.offsets().stream().anyMatch(it -> it.share() && permitted.contains(it.group()))) {
      notes.add(
          "A share group with members does not get its offsets, and may skip jobs. Stop its members, then run: millrace trash restore GROUP --group --execute");
    }
    notes.addAll(restore.placement(broker.quorum().image().cluster()).notes());
    if (found.topic().isTiered() && !restore.keepsId()) {
      notes.add("Remote segments are copied within the store.");
    }
    if (survey.select(context, found.entry().name(), TrashEntry.TOPIC).size() > 1) {
      notes.add("The trash has other entries with this name. Select one by its id.");
    }
    var ranges =
        restore.partitions().stream()
            .map(it -> new Risk.Range(new TopicPartition(target, it.index()), it.start(), it.end()))
            .toList();
    return new RestorePlan(
        found.entry(), target, ranges, settings, permitted, notes, restore.review());
  }

  /// A topic with another id is omitted if the others can be restored without consent.
  private RestorePlan planGroup(
      OperationContext context, Survey.Found found, Restore request, boolean replaces) {
    context.require(AclOperation.READ, ResourceType.GROUP, found.entry().name());
    RemovalRights.require(context, found);
    MetadataImage image = broker.quorum().image();
    var byId = GroupRestore.decide(context, found, image, false);
    boolean byName =
        request.accept().contains(Risk.Kind.SKIPS_RECORDS.toString())
            || byId.needsConsent()
            || byId.offsets().isEmpty();
    return GroupRestore.decide(context, found, image, byName).describe(request, replaces);
  }

  @Override
  public RestorePlan visible(OperationContext context, RestorePlan plan) {
    return plan.entry().isGroup()
            || context.may(AclOperation.DESCRIBE_CONFIGS, ResourceType.TOPIC, plan.entry().name())
        ? plan
        : new RestorePlan(
            plan.entry(),
            plan.target(),
            plan.partitions(),
            Map.of(),
            plan.groups(),
            plan.notes(),
            plan.review());
  }

  @Override
  public CompletionStage<?> apply(OperationContext context, String id, RestorePlan plan) {
    return exclusively(
        running,
        List.of(plan.entry()),
        () ->
            find(
                context,
                plan.entry().id(),
                null,
                (survey, found) ->
                    found.entry().isGroup()
                        ? restoreGroup(context, survey, found, plan)
                        : restoreTopic(context, survey, found, plan, List.of())));
  }

  private CompletableFuture<Void> restoreGroup(
      OperationContext context, Survey survey, Survey.Found found, RestorePlan plan) {
    boolean byName = plan.review().requiredConsent().contains(Risk.Kind.SKIPS_RECORDS.toString());
    var restore = GroupRestore.decide(context, found, broker.quorum().image(), byName);
    return calls
        .write(restore.offsets(), true)
        .thenCompose(_ ->
            calls.discard(
                survey,
                node ->
                    new LocalTrash.Discard(
                        restore.keepsEntry() ? List.of() : found.itemsOf(node),
                        List.of(),
                        List.of(),
                        List.of())));
  }

  /// If a broker cannot stage its copies, the restore is decided again: first with what that broker
  /// has learned about them, and then without them.
  ///
  /// @param failures the broker of each failure so far
  private CompletableFuture<Void> restoreTopic(
      OperationContext context,
      Survey survey,
      Survey.Found found,
      RestorePlan plan,
      List<Integer> failures) {
    MetadataImage image = broker.quorum().image();
    if (PendingRestore.find(image, plan.target(), found) instanceof PendingRestore pending) {
      Uuid topicId = image.topics().getTopic(plan.target()).id();
      return new RestoreCompletion(
              broker, calls, rows, shares, survey, found, pending, plan.target(), topicId)
          .resume(plan);
    }
    if (plan.partitions().isEmpty()) {
      throw new PolicyViolationException(
          "The interrupted restore has ended since the plan, or its topic was deleted.");
    }
    Set<Integer> unusable =
        failures.stream()
            .filter(id -> Collections.frequency(failures, id) > 1)
            .collect(Collectors.toSet());
    return decide(survey, found, plan.target(), plan.settings(), unusable)
        .thenCompose(restore -> {
          // Consent to a loss does not cover the loss of copies that the plan has counted on.
          restore
              .review()
              .requireAccepted(unusable.isEmpty() ? plan.review().requiredConsent() : List.of());
          requireOffsets(restore.groups().containsAll(plan.groups()));
          return new RestoreRun(broker, calls, rows, shares, survey, restore, plan).run();
        })
        .thenCompose(outcome ->
            switch (outcome) {
              case RestoreRun.Restored _ -> CompletableFuture.completedFuture(null);
              case RestoreRun.Failed failed when unusable.containsAll(failed.brokers()) ->
                  CompletableFuture.failedFuture(failed.cause());
              case RestoreRun.Failed failed -> retry(context, plan, failures, failed);
            });
  }

  private CompletableFuture<Void> retry(
      OperationContext context,
      RestorePlan plan,
      List<Integer> failures,
      RestoreRun.Failed failed) {
    List<Integer> all = Stream.concat(failures.stream(), failed.brokers().stream()).toList();
    return find(
            context,
            plan.entry().id(),
            null,
            (survey, found) -> restoreTopic(context, survey, found, plan, all))
        .exceptionallyCompose(later ->
            CompletableFuture.failedFuture(
                ErrorResponses.unwrap(later) instanceof PolicyViolationException
                    ? failed.cause()
                    : later));
  }

  /// One broker applies all changes, so a local set is enough. A topic's entries can share items.
  static CompletableFuture<Void> exclusively(
      Set<String> running, List<TrashEntry> entries, Supplier<CompletableFuture<Void>> change) {
    List<String> resources = entries.stream().map(TrashEntry::resource).toList();
    if (!Collections.disjoint(running, resources)) {
      throw new PolicyViolationException(
          "An entry of this name is being restored or purged. Wait until that ends.");
    }
    running.addAll(resources);
    return change.get().whenComplete((_, _) -> resources.forEach(running::remove));
  }

  @Override
  public ChangeHandler.AuditEntry auditEntry(Restore request) {
    return new ChangeHandler.AuditEntry(
        TrashEntry.GROUP.equals(request.type()) ? ResourceType.GROUP : ResourceType.TOPIC,
        Objects.requireNonNullElse(request.as(), request.name()),
        "restore " + request.name() + " from the trash");
  }

  @Override
  public ChangeHandler.AuditEntry auditEntry(Restore request, RestorePlan plan) {
    TrashEntry entry = plan.entry();
    return new ChangeHandler.AuditEntry(
        entry.resourceType(),
        plan.target(),
        "restore " + entry.name() + "@" + entry.id() + " from the trash");
  }
}
