package io.millrace.trash.feature;

import io.millrace.admin.plan.Review;
import io.millrace.admin.plan.Risk;
import io.millrace.admin.trash.TrashEntry;
import io.millrace.admin.trash.TrashOperations.Restore;
import io.millrace.admin.trash.TrashOperations.RestorePlan;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.spi.management.OperationContext;
import io.millrace.trash.feature.SavedOffsets.Offset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;

/// The decision how to restore a group's offsets. Pure.
///
/// @param offsets with the present ids of their topics
/// @param topicRisks the reasons why the offsets may not have the intended effect
record GroupRestore(Survey.Found source, List<Offset> offsets, List<Risk> topicRisks) {

  /// @param byName whether to include the topics that now have another id
  static GroupRestore decide(
      OperationContext context, Survey.Found found, MetadataImage image, boolean byName) {
    List<Offset> offsets = new ArrayList<>();
    List<Risk> risks = new ArrayList<>();
    for (Offset saved : found.saved().getFirst().offsets()) {
      String name = saved.partition().topic();
      if (image.topics().getTopic(name) instanceof TopicImage topic
          && topic.partitions().containsKey(saved.partition().partition())
          && context.may(AclOperation.READ, ResourceType.TOPIC, name)) {
        boolean sameId = topic.id().toString().equals(saved.topicId());
        if (sameId || byName) {
          offsets.add(saved.withTopicId(topic.id().toString()));
          risks.addAll(review(found.entry(), name, sameId, image));
        }
      }
    }
    return new GroupRestore(found, offsets, risks.stream().distinct().toList());
  }

  private static List<Risk> review(
      TrashEntry entry, String topic, boolean sameId, MetadataImage image) {
    List<Risk> risks = new ArrayList<>();
    if (!sameId) {
      risks.add(
          Risk.of(
                  Risk.Kind.SKIPS_RECORDS,
                  entry.resource(),
                  "Topic %s was deleted since. The offsets fit the present one only if it was restored from the trash."
                      .formatted(topic))
              .requiringConsent());
    }
    if (LinkedTopic.of(image, topic) instanceof LinkedTopic linked
        && linked.mode() != LinkedTopic.Mode.WRITABLE) {
      Risk risk =
          Risk.of(
              Risk.Kind.SKIPS_RECORDS,
              entry.resource(),
              "Topic %s is read-only here, by link %s. If the group consumes in the other cluster, reset it there to the offsets of this plan."
                  .formatted(topic, linked.link()));
      boolean hasMoved = linked.isFormerPrimary() || !linked.isMirror();
      risks.add(hasMoved ? risk.requiringConsent() : risk);
    }
    return risks;
  }

  /// Whether it may be needed again.
  boolean keepsEntry() {
    return isPartial() || needsConsent();
  }

  boolean needsConsent() {
    return topicRisks.stream().anyMatch(Risk::consentRequired);
  }

  private boolean isPartial() {
    return offsets.size() < source.saved().getFirst().offsets().size();
  }

  /// @param replaces whether the group may have offsets
  RestorePlan describe(Restore request, boolean replaces) {
    TrashEntry entry = source.entry();
    if (request.as() != null || !request.config().isEmpty()) {
      throw new InvalidRequestException("A new name and settings apply only to topics.");
    }
    return new RestorePlan(
        entry,
        entry.name(),
        offsets.stream()
            .map(it -> new Risk.Range(it.partition(), it.offset(), it.offset()))
            .toList(),
        Map.of(),
        List.of(entry.name()),
        isPartial()
            ? List.of(
                "Offsets are restored only for existing topics that you may read. For a topic that was deleted and has returned, run: millrace trash restore %s --accept skips-records --execute"
                    .formatted(entry.id()))
            : List.of(),
        review(request, replaces).and(Review.of(topicRisks)));
  }

  private Review review(Restore request, boolean replaces) {
    if (offsets.isEmpty()) {
      return Review.refused(
          "The topics of these offsets were deleted, or you may not read them. Restore deleted topics first.");
    }
    if (isPartial() && source.hasReference(request.name())) {
      return Review.refused(
          "Some topics of these offsets were deleted, or you may not read them. To restore the others, use the entry's id "
              + source.entry().id()
              + ".");
    }
    return replaces
        ? Review.of(
            Risk.of(
                Risk.Kind.LOSES_OFFSETS,
                source.entry().resource(),
                "Replaces the current offsets, which go to the trash."))
        : Review.SAFE;
  }
}
