package io.millrace.peer;

import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.jspecify.annotations.Nullable;

/// Looks up partition leaders and group coordinators in an image.
public final class Leaders {
  /// The partition has no leader, or does not exist.
  public static final int NONE = -1;

  private Leaders() {}

  public static int of(MetadataImage image, TopicPartition partition) {
    return of(image.topics().getTopic(partition.topic()), partition.partition());
  }

  /// Ignores the topic's name.
  public static int of(MetadataImage image, TopicIdPartition partition) {
    return of(image.topics().getTopic(partition.topicId()), partition.partition());
  }

  private static int of(@Nullable TopicImage topic, int index) {
    return topic != null && topic.partitions().get(index) instanceof PartitionRegistration partition
        ? partition.leader
        : NONE;
  }

  public static int coordinator(MetadataImage image, String group) {
    return image.topics().getTopic(Topic.GROUP_METADATA_TOPIC_NAME) instanceof TopicImage offsets
        ? of(offsets, Utils.abs(group.hashCode()) % offsets.partitions().size())
        : NONE;
  }

  /// By partition of the offsets topic. Empty until that topic exists.
  public static SortedMap<Integer, Integer> coordinators(MetadataImage image) {
    SortedMap<Integer, Integer> leaders = new TreeMap<>();
    if (image.topics().getTopic(Topic.GROUP_METADATA_TOPIC_NAME) instanceof TopicImage offsets) {
      offsets.partitions().forEach((index, partition) -> leaders.put(index, partition.leader));
    }
    return leaders;
  }
}
