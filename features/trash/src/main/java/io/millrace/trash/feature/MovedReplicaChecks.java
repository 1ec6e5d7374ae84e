package io.millrace.trash.feature;

import io.millrace.metadata.identity.MetadataRestores;
import io.millrace.peer.BrokerClient;
import io.millrace.spi.BrokerContext;
import io.millrace.trash.MovedReplicas;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;
import org.jspecify.annotations.Nullable;

/// Implements [MovedReplicas] with a broker's metadata, and requests to leaders.
final class MovedReplicaChecks implements MovedReplicas {
  private static final int TIMEOUT_MS = 10_000;

  private final BrokerContext broker;
  private @Nullable BrokerClient client;
  private int pending;

  MovedReplicaChecks(BrokerContext broker) {
    this.broker = broker;
  }

  @Override
  public @Nullable Mark mark(TopicIdPartition id, int epoch, long committedOffset) {
    MetadataImage image = broker.quorum().image();
    return image.topics().getPartition(id.topicId(), id.partition())
                instanceof PartitionRegistration partition
            && !Replicas.contains(partition.replicas, broker.nodeId())
            && !MetadataRestores.isUnconfirmed(image)
        ? new Mark(MetadataRestores.count(image), epoch, committedOffset)
        : null;
  }

  @Override
  public boolean isReplicated(TopicIdPartition id, Mark mark) {
    MetadataImage image = broker.quorum().image();
    return image.topics().getPartition(id.topicId(), id.partition())
            instanceof PartitionRegistration partition
        && partition.replicas.length > 1
        && partition.isr.length == partition.replicas.length
        && MetadataRestores.count(image) == mark.restores()
        && UncleanElections.lastEpoch(image, id) <= mark.epoch();
  }

  @Override
  public synchronized CompletableFuture<Boolean> leaderHasRecords(TopicIdPartition id, Mark mark) {
    if (mark.epoch() < 0) {
      return CompletableFuture.completedFuture(mark.committedOffset() <= 0);
    }
    if (client == null) {
      client =
          new BrokerClient(
              broker.brokers(),
              "moved-replicas",
              broker.quorum()::image,
              broker.dutyLoop(),
              TIMEOUT_MS);
    }
    pending++;
    return client
        .endOfEpoch(id.topicPartition(), mark.epoch())
        .whenComplete((_, _) -> onResponse())
        .thenApply(end -> {
          Errors.forCode(end.errorCode()).maybeThrow();
          return end.endOffset() >= mark.committedOffset();
        });
  }

  private synchronized void onResponse() {
    if (--pending == 0 && client != null) {
      client.close();
      client = null;
    }
  }
}
