package io.millrace.linking.partition;

import io.millrace.linking.cut.PartitionCut;
import io.millrace.linking.state.FormerlyCompacted;
import io.millrace.linking.state.Promotions;
import io.millrace.metadata.link.LinkStore;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.metadata.link.LongValues;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.jspecify.annotations.Nullable;

/// The closed cut, the switch offsets and the lease that apply to a topic.
///
/// @param cuts by partition
/// @param cutIsFinal whether a failover has chosen this cut
/// @param switchOffsets by partition, from [Promotions]
/// @param lease the lease that writes need; null for none
/// @param clusterIsLinked whether any topic has been part of a link
/// @param formerlyCompacted see [FormerlyCompacted]
public record LinkConstraints(
    Map<Integer, PartitionCut> cuts,
    boolean cutIsFinal,
    Map<Integer, Long> switchOffsets,
    @Nullable String lease,
    boolean clusterIsLinked,
    boolean formerlyCompacted) {

  /// The key of the lease by topic id.
  public static final String LEASED_TABLE = LinkStore.LEASED_TABLE;

  public static final LinkConstraints NONE =
      new LinkConstraints(Map.of(), false, Map.of(), null, false, false);

  public static LinkConstraints of(MetadataImage image, String topic) {
    return new LinkConstraints(
        PartitionCut.parse(cuts(image, topic)),
        isFinal(image, topic),
        LinkedTopic.of(image, topic) instanceof LinkedTopic linked
            ? Promotions.offsets(image, linked)
            : Map.of(),
        lease(image, topic),
        isLinked(image),
        FormerlyCompacted.contains(image, topic));
  }

  public static boolean differs(MetadataImage before, MetadataImage after, String topic) {
    return !cuts(before, topic).equals(cuts(after, topic))
        || !promotion(before, topic).equals(promotion(after, topic))
        || isLinked(before) != isLinked(after)
        || FormerlyCompacted.contains(before, topic) != FormerlyCompacted.contains(after, topic)
        || isFinal(before, topic) != isFinal(after, topic)
        || !Objects.equals(lease(before, topic), lease(after, topic));
  }

  public static @Nullable String lease(MetadataImage image, String topic) {
    return image.topics().getTopic(topic) instanceof TopicImage existing
        ? LinkStore.get(image, LEASED_TABLE, existing.id().toString())
        : null;
  }

  private static String cuts(MetadataImage image, String topic) {
    return LinkedTopic.of(image, topic) instanceof LinkedTopic linked
        ? LongValues.get(image, PartitionCut.TABLE, linked.link() + " " + linked.topicId())
        : "";
  }

  private static String promotion(MetadataImage image, String topic) {
    return LinkedTopic.of(image, topic) instanceof LinkedTopic linked
        ? Promotions.text(image, linked)
        : "";
  }

  private static boolean isFinal(MetadataImage image, String topic) {
    return LinkedTopic.of(image, topic) instanceof LinkedTopic linked
        && !LongValues.get(image, PartitionCut.TABLE, linked.link() + " " + PartitionCut.FINAL)
            .isEmpty();
  }

  private static boolean isLinked(MetadataImage image) {
    return !LinkStore.isEmpty(image, LinkedTopic.TABLE);
  }
}
