package io.millrace.linking.partition;

import io.millrace.linking.cut.PartitionCut;
import io.millrace.linking.state.FormerlyCompacted;
import io.millrace.linking.state.NewCopy;
import io.millrace.linking.state.Promotions;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.metadata.table.Codec;
import io.millrace.metadata.table.MetadataTable;
import io.millrace.metadata.table.TableRegistry;
import java.util.List;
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
/// @param newCopyMs see [NewCopy#lastFollowedMs]
public record LinkConstraints(
    Map<Integer, PartitionCut> cuts,
    boolean cutIsFinal,
    Map<Integer, Long> switchOffsets,
    @Nullable String lease,
    boolean clusterIsLinked,
    boolean formerlyCompacted,
    long newCopyMs) {

  /// The key of the lease by topic id.
  public static final MetadataTable<String, String> LEASED =
      MetadataTable.of(TableRegistry.LEASED, Codec.STRING, Codec.STRING);

  public static final LinkConstraints NONE =
      new LinkConstraints(Map.of(), false, Map.of(), null, false, false, 0);

  public static LinkConstraints of(MetadataImage image, String topic) {
    LinkedTopic linked = LinkedTopic.of(image, topic);
    return new LinkConstraints(
        linked == null
            ? Map.of()
            : PartitionCut.table(linked.link()).get(image, linked.topicId().toString()),
        isFinal(image, linked),
        linked == null ? Map.of() : Promotions.offsets(image, linked),
        lease(image, topic),
        isLinked(image),
        FormerlyCompacted.contains(image, topic),
        NewCopy.lastFollowedMs(image, topic));
  }

  public static boolean differs(MetadataImage before, MetadataImage after, String topic) {
    return !versions(before, topic).equals(versions(after, topic))
        || isLinked(before) != isLinked(after)
        || FormerlyCompacted.contains(before, topic) != FormerlyCompacted.contains(after, topic)
        || NewCopy.lastFollowedMs(before, topic) != NewCopy.lastFollowedMs(after, topic)
        || !Objects.equals(lease(before, topic), lease(after, topic));
  }

  public static @Nullable String lease(MetadataImage image, String topic) {
    return image.topics().getTopic(topic) instanceof TopicImage existing
        ? LEASED.get(image, existing.id().toString())
        : null;
  }

  /// Equal for equal cuts and promotions, without decoding them.
  private static List<Object> versions(MetadataImage image, String topic) {
    return LinkedTopic.of(image, topic) instanceof LinkedTopic linked
        ? List.of(
            PartitionCut.table(linked.link()).version(image, linked.topicId().toString()),
            Promotions.version(image, linked),
            isFinal(image, linked))
        : List.of();
  }

  private static boolean isFinal(MetadataImage image, @Nullable LinkedTopic topic) {
    return topic != null && PartitionCut.table(topic.link()).contains(image, PartitionCut.FINAL);
  }

  private static boolean isLinked(MetadataImage image) {
    return !TableRegistry.TOPICS.isEmpty(image);
  }
}
