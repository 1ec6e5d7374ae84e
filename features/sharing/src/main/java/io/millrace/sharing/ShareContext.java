package io.millrace.sharing;

import io.millrace.coordination.share.ShareCoordinatorHost;
import io.millrace.peer.Peers;
import io.millrace.replication.Partitions;
import io.millrace.replication.hosted.HostedTopic;
import io.millrace.replication.partition.Partition;
import io.millrace.runtime.Workers;
import io.millrace.runtime.World;
import io.millrace.sharing.window.ShareSettings;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/// The parts of a broker that share groups use.
///
/// @param workers for cold reads and for decompression
/// @param config the broker's current settings
/// @param settings a group's current settings
/// @param createTopic asks the controller for a topic, without waiting for the result
public record ShareContext(
    World world,
    int nodeId,
    Workers workers,
    Partitions partitions,
    Peers peers,
    ShareCoordinatorHost coordinator,
    Supplier<MetadataImage> image,
    Supplier<AbstractConfig> config,
    Function<String, ShareSettings> settings,
    Consumer<CreateTopicsRequestData.CreatableTopic> createTopic,
    LetterAuthorizer letterAuthorizer,
    ShareLimits limits) {
  /// Decides whether a group may write dead letters for the records of a topic.
  @FunctionalInterface
  public interface LetterAuthorizer {
    boolean allows(MetadataImage image, String group, String source);
  }

  /// The partition if this broker leads it, otherwise null.
  public @Nullable Partition leader(Uuid topicId, int index) {
    HostedTopic topic = partitions.table().topic(topicId);
    Partition partition = topic == null ? null : topic.partition(index);
    return partition != null && partition.isLeader() ? partition : null;
  }
}
