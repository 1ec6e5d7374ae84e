package io.millrace.trash.feature;

import io.millrace.admin.plan.Review;
import io.millrace.admin.plan.Risk;
import io.millrace.admin.trash.TrashEntry;
import io.millrace.admin.trash.TrashOperations.Purge;
import io.millrace.admin.trash.TrashOperations.PurgePlan;
import io.millrace.admin.trash.UndoReference.Part;
import io.millrace.metadata.config.AddedTopicSettings;
import io.millrace.metadata.identity.TopicDeletion;
import io.millrace.metadata.identity.TopicDeletion.Copies;
import io.millrace.metadata.table.Put;
import io.millrace.runtime.Clock;
import io.millrace.spi.MetadataRows;
import io.millrace.spi.management.ChangeHandler;
import io.millrace.spi.management.OperationContext;
import java.util.ArrayList;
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
import org.apache.kafka.image.MetadataImage;

/// Serves `trash/purge`.
///
/// @param running shared with [RestoreHandler]
record PurgeHandler(
    TrashCalls calls, TopicHistory history, MetadataRows rows, Clock clock, Set<String> running)
    implements ChangeHandler<Purge, PurgePlan> {
  private static final String SEGMENTS_STAY =
      " Records that are still in the topic's own segments leave the disk with those.";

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
                        "Deletes entry "
                            + entry.id()
                            + " permanently."
                            + (found.part() == Part.HEAD ? SEGMENTS_STAY : ""))
                    .withRanges(entry.partitions());
            review = review.and(Review.of(isProtected(found) ? loss.requiringConsent() : loss));
            review = review.and(remainder(survey, found));
          }
          return new PurgePlan(matches.stream().map(Survey.Found::entry).toList(), review);
        });
  }

  /// Names the copies that the purge does not reach at once.
  private static Review remainder(Survey survey, Survey.Found found) {
    if (survey.unreached().isEmpty()) {
      return Review.SAFE;
    }
    Risk risk =
        Risk.of(
            Risk.Kind.UNKNOWN,
            found.entry().resource(),
            "Brokers "
                + survey.unreached()
                + " are unavailable or have an offline disk. "
                + switch (found.part()) {
                  case WHOLE ->
                      "Their copies stay until they are back. Entries of this topic that only they have may then be deleted too.";
                  case HEAD ->
                      "When they are back, they delete their copies of all trims and cleanups of this topic.";
                  case TAIL -> "Purge again when they are back.";
                  case OFFSETS ->
                      "Their copies stay until they are back. Entries that only they have are not purged.";
                });
    return Review.of(survey.isComplete() ? risk : risk.requiringConsent());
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
    return Boolean.parseBoolean(
        history.setting(history.image(), settings, AddedTopicSettings.CONSENT_REQUIRED));
  }

  @Override
  public CompletionStage<?> apply(OperationContext context, String id, PurgePlan plan) {
    List<String> ids = plan.entries().stream().map(TrashEntry::id).toList();
    return RestoreHandler.exclusively(
        running,
        plan.entries(),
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
                      topicIds(purged, Part.WHOLE)
                          .filter(
                              it -> history.image().topics().getTopic(Uuid.fromString(it)) == null)
                          .toList();
                  return rows.write(records(survey, purged, deleted))
                      .thenCompose(_ ->
                          calls.discard(
                              survey,
                              broker ->
                                  new LocalTrash.Discard(
                                      purged.stream()
                                          .flatMap(it -> it.itemsOf(broker).stream())
                                          .toList(),
                                      deleted,
                                      topicIds(purged, Part.HEAD).toList(),
                                      deleted)));
                }));
  }

  /// The metadata tells the brokers that return later, and those with stray copies.
  private List<Put> records(Survey survey, List<Survey.Found> purged, List<String> deleted) {
    MetadataImage image = history.image();
    List<Put> puts = new ArrayList<>();
    List<Survey.Found> remaining = new ArrayList<>(survey.entries());
    remaining.removeAll(purged);
    for (Survey.Found found : purged) {
      if (found.part() == Part.WHOLE && deleted.contains(found.topicId())) {
        Uuid id = Uuid.fromString(found.topicId());
        Copies copies =
            remaining.stream().anyMatch(it -> it.topicId().equals(found.topicId()))
                ? Copies.PURGED
                : Copies.ERASED;
        TopicDeletion deletion =
            TopicDeletion.TABLE.get(image, id) instanceof TopicDeletion recorded
                ? recorded.with(copies)
                : new TopicDeletion(found.entry().name(), image.offset(), clock.wallMs(), copies);
        puts.add(TopicDeletion.TABLE.put(image, id, deletion));
      }
    }
    topicIds(purged, Part.HEAD)
        .distinct()
        .map(Uuid::fromString)
        .forEach(id ->
            puts.addAll(
                history.missed.record(
                    survey.unreached(),
                    id,
                    new MissedErasures.Erasure(clock.wallMs(), history.cleanup(id)))));
    return puts;
  }

  private static Stream<String> topicIds(List<Survey.Found> entries, Part part) {
    return entries.stream().filter(it -> it.part() == part).map(Survey.Found::topicId);
  }

  @Override
  public ChangeHandler.AuditEntry auditEntry(Purge request) {
    return new ChangeHandler.AuditEntry(
        TrashEntry.GROUP.equals(request.type()) ? ResourceType.GROUP : ResourceType.TOPIC,
        request.name(),
        "purge from the trash");
  }

  @Override
  public ChangeHandler.AuditEntry auditEntry(Purge request, PurgePlan plan) {
    TrashEntry first = plan.entries().getFirst();
    return new ChangeHandler.AuditEntry(first.resourceType(), first.name(), "purge from the trash");
  }
}
