package io.millrace.linking.atomicity;

import io.millrace.admin.api.RequestParser;
import io.millrace.admin.link.LinkStatus;
import io.millrace.linking.cut.CutSnapshot;
import io.millrace.linking.state.Link;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/// Describes what a failover at the stored cut guarantees.
public final class Atomicity {
  private static final int MAX_NAMES = 10;

  private Atomicity() {}

  /// The value of [LinkStatus#atomicity].
  public static String describe(MetadataImage image, Link link) {
    return limitation(image, link) instanceof String reason
        ? LinkStatus.PER_PARTITION + ": " + reason
        : LinkStatus.WHOLE_TRANSACTIONS;
  }

  private static @Nullable String limitation(MetadataImage image, Link link) {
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
          + abbreviate(missing);
    }
    if (!guarantee.established()) {
      return "the cut has not passed the transactions that the link saw only in part";
    }
    if (!guarantee.untrackedTopics().isEmpty()) {
      return "transactions also write to topics outside the link: "
          + abbreviate(guarantee.untrackedTopics());
    }
    return guarantee.uncoveredIds().isEmpty()
        ? null
        : "these transactional ids reuse their producer epoch, and are covered once they pause or restart: "
            + abbreviate(guarantee.uncoveredIds());
  }

  private static String abbreviate(List<String> names) {
    return names.stream()
        .limit(MAX_NAMES)
        .map(RequestParser::quote)
        .collect(Collectors.joining(", ", "", names.size() > MAX_NAMES ? ", ..." : ""));
  }
}
