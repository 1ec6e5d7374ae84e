package io.millrace.server.feature.trash;

import io.millrace.admin.plan.Review;
import io.millrace.admin.plan.Risk;
import io.millrace.admin.trash.TrashEntry;
import io.millrace.admin.trash.TrashOperations.Purge;
import io.millrace.admin.trash.TrashOperations.PurgePlan;
import io.millrace.metadata.config.AddedTopicSettings;
import io.millrace.network.management.ChangeHandler;
import io.millrace.network.management.OperationContext;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.BrokerNotAvailableException;
import org.apache.kafka.common.resource.ResourceType;

/// Serves `trash/purge`.
///
/// @param running shared with [RestoreHandler]
record PurgeHandler(TrashCalls calls, TopicHistory history, Set<String> running)
    implements ChangeHandler<Purge, PurgePlan> {
  @Override
  public CompletionStage<PurgePlan> plan(OperationContext context, Purge request) {
    return calls
        .survey(null)
        .thenApply(survey -> {
          List<Survey.Found> matches = survey.select(context, request.name(), request.type());
          Review review = Review.SAFE;
          for (Survey.Found found : matches) {
            TrashEntry entry = found.entry();
            context.require(AclOperation.DELETE, entry.resourceType(), entry.name());
            Risk loss =
                Risk.of(
                        entry.isGroup() ? Risk.Kind.LOSES_OFFSETS : Risk.Kind.LOSES_RECORDS,
                        entry.resource(),
                        "Deletes entry " + entry.id() + " permanently.")
                    .withRanges(entry.partitions());
            review = review.and(Review.of(isProtected(found) ? loss.requiringConsent() : loss));
            if (!survey.isComplete()) {
              review =
                  review.and(
                      Review.of(
                          Risk.of(
                                  Risk.Kind.UNKNOWN,
                                  entry.resource(),
                                  survey.unavailable() + " Purge again when they are back.")
                              .requiringConsent()));
            }
          }
          return new PurgePlan(matches.stream().map(Survey.Found::entry).toList(), review);
        });
  }

  /// A topic may have been protected only after the removal. That covers its groups' offsets too.
  private boolean isProtected(Survey.Found found) {
    return requiresConsent(found.topic().settings())
        || found.entry().partitions().stream()
            .map(it -> new ConfigResource(ConfigResource.Type.TOPIC, it.partition().topic()))
            .map(history.image().configs()::configMapForResource)
            .anyMatch(this::requiresConsent);
  }

  private boolean requiresConsent(Map<String, String> settings) {
    return Boolean.parseBoolean(history.setting(settings, AddedTopicSettings.CONSENT_REQUIRED));
  }

  @Override
  public CompletionStage<?> apply(OperationContext context, String id, PurgePlan plan) {
    List<String> ids = plan.entries().stream().map(TrashEntry::id).toList();
    return RestoreHandler.exclusively(
        running,
        ids,
        () ->
            calls
                .survey(null)
                .thenCompose(survey -> {
                  if (!survey.isComplete()
                      && !plan.review().requiredConsent().contains(Risk.Kind.UNKNOWN.toString())) {
                    throw new BrokerNotAvailableException(survey.unavailable());
                  }
                  List<Survey.Found> purged =
                      survey.entries().stream()
                          .filter(it -> ids.contains(it.entry().id()))
                          .toList();
                  // A restored topic may have its former id, which a lagging broker still takes for
                  // deleted.
                  List<String> deleted =
                      topicIds(purged, Survey.Part.WHOLE)
                          .filter(
                              it -> history.image().topics().getTopic(Uuid.fromString(it)) == null)
                          .toList();
                  return calls.discard(
                      survey,
                      broker ->
                          new LocalTrash.Discard(
                              purged.stream().flatMap(it -> it.itemsOf(broker).stream()).toList(),
                              deleted,
                              topicIds(purged, Survey.Part.HEAD).toList(),
                              deleted));
                }));
  }

  private static Stream<String> topicIds(List<Survey.Found> entries, Survey.Part part) {
    return entries.stream().filter(it -> it.part() == part).map(Survey.Found::topicId);
  }

  @Override
  public ChangeHandler.AuditEntry auditEntry(Purge request) {
    return new ChangeHandler.AuditEntry(
        TrashEntry.GROUP.equals(request.type()) ? ResourceType.GROUP : ResourceType.TOPIC,
        request.name(),
        "purge from the trash");
  }
}
