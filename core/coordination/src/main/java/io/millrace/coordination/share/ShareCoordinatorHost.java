package io.millrace.coordination.share;

import io.millrace.coordination.log.CoordinatorLogs;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.World;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.server.share.SharePartitionKey;
import org.jspecify.annotations.Nullable;

/// Serves the share state APIs. The coordinator is created with the first image that contains
/// `__share_group_state`, so a cluster without share groups never loads it.
public final class ShareCoordinatorHost {
  private final World world;
  private final int nodeId;
  private final Supplier<? extends AbstractConfig> config;
  private final CoordinatorLogs logs;
  private volatile BiFunction<Uuid, List<SharePosition>, CompletableFuture<?>> beforeDeletion =
      (_, _) -> CompletableFuture.completedFuture(null);
  private volatile @Nullable ShareShards shards;
  private volatile boolean closed;

  public ShareCoordinatorHost(
      World world, int nodeId, Supplier<? extends AbstractConfig> config, CoordinatorLogs logs) {
    this.world = world;
    this.nodeId = nodeId;
    this.config = config;
    this.logs = logs;
  }

  /// The partition of the state topic that stores `key`; partition 0 if there is no such topic.
  public static TopicPartition shardOf(SharePartitionKey key, MetadataImage image) {
    TopicImage topic = image.topics().getTopic(Topic.SHARE_GROUP_STATE_TOPIC_NAME);
    int partitions = topic == null ? 1 : topic.partitions().size();
    return new TopicPartition(
        Topic.SHARE_GROUP_STATE_TOPIC_NAME,
        Utils.abs(key.asCoordinatorKey().hashCode()) % partitions);
  }

  /// Handles a request of one of the five state APIs. Any thread.
  public CompletableFuture<? extends ApiMessage> handle(ApiMessage request) {
    ShareShards running = shards;
    return running == null || closed
        ? CompletableFuture.completedFuture(
            StateMessages.error(request, Errors.COORDINATOR_NOT_AVAILABLE))
        : running.handle(request);
  }

  /// The share-partitions whose state this broker coordinates. Any thread.
  public CompletableFuture<List<SharePosition>> positions() {
    ShareShards running = shards;
    return running == null ? CompletableFuture.completedFuture(List.of()) : running.positions();
  }

  /// Makes the failed records in `offsets` available again, and forgets all earlier ones. Those
  /// that could take the state beyond `maxBatches` stay failed. Any thread.
  ///
  /// @return whether this broker has committed that; false if it is not the coordinator
  public CompletableFuture<Boolean> retry(
      SharePartitionKey key, SharePosition.Range offsets, int maxBatches) {
    ShareShards running = shards;
    return running == null || closed
        ? CompletableFuture.completedFuture(false)
        : running.retry(key, offsets, maxBatches);
  }

  /// The listener gets a deleted topic's id and one shard's positions in it, on the shard's loop.
  /// They are deleted when its result completes.
  public void beforeStateDeleted(
      BiFunction<Uuid, List<SharePosition>, CompletableFuture<?>> listener) {
    beforeDeletion = listener;
  }

  /// Called on the metadata loop, after the partitions have applied the image.
  public void onImage(MetadataDelta delta, MetadataImage image) {
    if (closed) {
      return;
    }
    ShareShards running = shards;
    TopicImage topic = image.topics().getTopic(Topic.SHARE_GROUP_STATE_TOPIC_NAME);
    if (running == null && topic != null) {
      running = new ShareShards(world, nodeId, config, logs, topic.partitions().size());
      shards = running;
    }
    if (running != null) {
      running.onImage(delta, image, beforeDeletion);
    }
  }

  public void close() {
    closed = true;
    ShareShards running = shards;
    if (running != null) {
      running.close();
    }
  }

  /// The loops of the shards, and of the share sessions that write to them.
  public static List<EventLoop> loops(World world) {
    return world.serviceLoops("shares");
  }
}
