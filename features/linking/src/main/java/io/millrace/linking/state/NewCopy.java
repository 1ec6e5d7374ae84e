package io.millrace.linking.state;

import io.millrace.metadata.link.LinkUpdate;
import io.millrace.metadata.table.Codec;
import io.millrace.metadata.table.MetadataTable;
import io.millrace.metadata.table.PartitionKey;
import io.millrace.metadata.table.TableRegistry;
import java.util.List;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;

/// The last time that a mirror copied a compacted partition again because it had missed tombstones.
/// A mirror of that mirror has missed them too, but sees no interruption and the same leader
/// epochs. So each cluster publishes its `startedMs`, and the next one follows when that changes.
///
/// @param startedMs of this cluster's last new copy; 0 for none
/// @param sourceMs the last `startedMs` that the source has published
/// @param followedMs the `sourceMs` for which this cluster has emptied its log
public record NewCopy(long startedMs, long sourceMs, long followedMs) {
  private static final NewCopy NONE = new NewCopy(0, 0, 0);

  public static final MetadataTable<PartitionKey, NewCopy> TABLE =
      MetadataTable.of(
          TableRegistry.NEW_COPIES,
          PartitionKey.CODEC,
          Codec.fields(
              it -> List.of(it.startedMs, it.sourceMs, it.followedMs),
              it ->
                  new NewCopy(
                      Long.parseLong(it[0]), Long.parseLong(it[1]), Long.parseLong(it[2]))));

  public static NewCopy of(MetadataImage image, TopicIdPartition id) {
    return TABLE.getOrDefault(image, PartitionKey.of(id), NONE);
  }

  /// When any partition of the topic last followed its source's new copy; 0 if none has.
  public static long lastFollowedMs(MetadataImage image, String name) {
    if (TableRegistry.NEW_COPIES.isEmpty(image)
        || !(image.topics().getTopic(name) instanceof TopicImage topic)) {
      return 0;
    }
    return topic.partitions().keySet().stream()
        .map(index -> TABLE.getOrDefault(image, new PartitionKey(topic.id(), index), NONE))
        .filter(it -> it.sourceMs != 0)
        .mapToLong(NewCopy::startedMs)
        .max()
        .orElse(0);
  }

  public boolean isDue() {
    return sourceMs != followedMs;
  }

  public NewCopy started(long nowMs) {
    return new NewCopy(Math.max(nowMs, startedMs + 1), sourceMs, followedMs);
  }

  public NewCopy withSource(long publishedMs) {
    return new NewCopy(startedMs, publishedMs, followedMs);
  }

  public NewCopy followed(long publishedMs) {
    return new NewCopy(startedMs, sourceMs, publishedMs);
  }

  public LinkUpdate store(MetadataImage image, TopicIdPartition id) {
    return LinkUpdate.of(TABLE.put(image, PartitionKey.of(id), this));
  }
}
