package io.millrace.linking.atomicity;

import io.millrace.admin.api.RequestParser;
import io.millrace.admin.link.LinkStatus;
import io.millrace.admin.text.Redaction;
import io.millrace.linking.cut.CutSnapshot;
import io.millrace.linking.state.Link;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/// Describes what a failover at the stored cut guarantees.
public final class Atomicity {
  private static final int MAX_NAMES = 10;

  private Atomicity() {}

  /// The value of [LinkStatus#atomicity], without the names of hidden resources.
  public static String describe(
      MetadataImage image, Link link, BiPredicate<ResourceType, String> visible) {
    CutSnapshot cut = CutStore.load(image, link.name());
    if (limitation(image, link, cut, visible) instanceof String reason) {
      return LinkStatus.PER_PARTITION + ": " + reason;
    }
    List<String> uncovered = cut.guarantee().uncoveredIds();
    return uncovered.isEmpty()
        ? LinkStatus.WHOLE_TRANSACTIONS
        : LinkStatus.PER_PARTITION
            + ": these transactional ids reuse their producer epoch, and are covered once they pause or restart: "
            + abbreviate(uncovered, ResourceType.TRANSACTIONAL_ID, visible);
  }

  /// The only transactional ids whose transactions a failover may split. Null if it may split any,
  /// or if one of those ids is hidden.
  public static @Nullable List<String> splitIds(
      MetadataImage image, Link link, BiPredicate<ResourceType, String> visible) {
    CutSnapshot cut = CutStore.load(image, link.name());
    List<String> uncovered = cut.guarantee().uncoveredIds();
    return limitation(image, link, cut, visible) == null
            && uncovered.stream().allMatch(id -> visible.test(ResourceType.TRANSACTIONAL_ID, id))
        ? uncovered
        : null;
  }

  /// Why the cut may split the transactions of any producer; null if it does not.
  private static @Nullable String limitation(
      MetadataImage image, Link link, CutSnapshot cut, BiPredicate<ResourceType, String> visible) {
    if (cut.partitions().isEmpty()) {
      return "there is no cut; it needs a running mirror of the primary, and READ on "
          + String.join(" and ", CutStore.INTERNAL_TOPICS)
          + " at the source";
    }
    List<String> missing =
        link.partitions(image).stream()
            .filter(id -> !cut.partitions().containsKey(id.topicPartition()))
            .map(TopicIdPartition::topic)
            .distinct()
            .toList();
    CutSnapshot.Guarantee guarantee = cut.guarantee();
    if (!missing.isEmpty()) {
      return "these topics have not caught up, or are mirrors at the source: "
          + abbreviate(missing, ResourceType.TOPIC, visible);
    }
    if (!guarantee.established()) {
      return "the cut has not passed the transactions that the link saw only in part";
    }
    if (!guarantee.untrackedTopics().isEmpty()) {
      return "transactions also write to topics outside the link: "
          + abbreviate(guarantee.untrackedTopics(), ResourceType.TOPIC, visible);
    }
    return null;
  }

  private static String abbreviate(
      List<String> names, ResourceType type, BiPredicate<ResourceType, String> visible) {
    return names.stream()
        .limit(MAX_NAMES)
        .map(name -> visible.test(type, name) ? RequestParser.quote(name) : Redaction.HIDDEN)
        .collect(Collectors.joining(", ", "", names.size() > MAX_NAMES ? ", ..." : ""));
  }
}
