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
    return limitation(image, link, visible) instanceof String reason
        ? LinkStatus.PER_PARTITION + ": " + reason
        : LinkStatus.WHOLE_TRANSACTIONS;
  }

  private static @Nullable String limitation(
      MetadataImage image, Link link, BiPredicate<ResourceType, String> visible) {
    CutSnapshot cut = CutStore.load(image, link.name());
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
    return guarantee.uncoveredIds().isEmpty()
        ? null
        : "these transactional ids reuse their producer epoch, and are covered once they pause or restart: "
            + abbreviate(guarantee.uncoveredIds(), ResourceType.TRANSACTIONAL_ID, visible);
  }

  private static String abbreviate(
      List<String> names, ResourceType type, BiPredicate<ResourceType, String> visible) {
    return names.stream()
        .limit(MAX_NAMES)
        .map(name -> visible.test(type, name) ? RequestParser.quote(name) : Redaction.HIDDEN)
        .collect(Collectors.joining(", ", "", names.size() > MAX_NAMES ? ", ..." : ""));
  }
}
