package io.millrace.trash.feature;

import io.millrace.metadata.identity.MetadataRestores;
import io.millrace.peer.BrokerClient;
import io.millrace.spi.BrokerContext;
import io.millrace.trash.MovedReplicas;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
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
  public int restores() {
    return MetadataRestores.count(broker.quorum().image());
  }

  @Override
  public boolean isMoved(TopicIdPartition id) {
    MetadataImage image = broker.quorum().image();
    return image.topics().getPartition(id.topicId(), id.partition())
            instanceof PartitionRegistration partition
        && !Replicas.contains(partition.replicas, broker.nodeId())
        && !MetadataRestores.isUnconfirmed(image);
  }

  @Override
  public boolean isReplicated(TopicIdPartition id, Mark mark) {
    MetadataImage image = broker.quorum().image();
    return image.topics().getPartition(id.topicId(), id.partition())
            instanceof PartitionRegistration partition
        && (mark.isHandedOver()
            || (partition.replicas.length > 1 && partition.isr.length == partition.replicas.length))
        && !mayHaveLostRecords(image, id, mark);
  }

  @Override
  public boolean mayHaveLostRecords(TopicIdPartition id, Mark mark) {
    return mayHaveLostRecords(broker.quorum().image(), id, mark);
  }

  private static boolean mayHaveLostRecords(MetadataImage image, TopicIdPartition id, Mark mark) {
    PartitionRegistration partition = image.topics().getPartition(id.topicId(), id.partition());
    return (partition != null && !partition.hasLeader())
        || MetadataRestores.count(image) != mark.restores()
        || UncleanElections.lastEpoch(image, id) > Math.max(mark.epoch(), mark.handoverEpoch());
  }

  @Override
  public int lastCleanEpoch(TopicIdPartition id, Mark mark) {
    return CleanElections.lastEpoch(broker.quorum().image(), id, mark.epoch());
  }

  @Override
  public CompletableFuture<Boolean> leaderHasRecords(TopicIdPartition id, Mark mark) {
    if (mark.epoch() < 0) {
      return CompletableFuture.completedFuture(mark.endOffset() == 0);
    }
    return endOfEpoch(id, mark.epoch())
        .thenCombine(
            endOfEpoch(id, lastCleanEpoch(id, mark)),
            (last, next) ->
                (last.leaderEpoch() == mark.epoch() && last.endOffset() >= mark.endOffset())
                    || (!mark.isHandedOver() && isRestUncommitted(mark, last, next)));
  }

  /// A crashed leader leaves records that were never committed. Its successor from the ISR gets the
  /// very next epoch, whereas a partition has an epoch without a leader before any other replica is
  /// elected. If the successor's epoch has no records, a later one of the [CleanElections] counts.
  /// The checkpoint covers `unclean.leader.election.enable`, which skips the leaderless epoch.
  ///
  /// A log that begins in a later epoch echoes the requested one, with its first offset.
  private static boolean isRestUncommitted(Mark mark, EpochEndOffset last, EpochEndOffset next) {
    return next.leaderEpoch() > mark.epoch()
        && last.endOffset() >= Math.clamp(mark.highWatermark(), 1, Math.max(1, mark.endOffset()));
  }

  private synchronized CompletableFuture<EpochEndOffset> endOfEpoch(
      TopicIdPartition id, int epoch) {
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
    // The name of a folder may abbreviate that of its topic.
    TopicImage topic = broker.quorum().image().topics().getTopic(id.topicId());
    return client
        .endOfEpoch(
            new TopicPartition(topic == null ? id.topic() : topic.name(), id.partition()), epoch)
        .whenComplete((_, _) -> onResponse())
        .thenApply(end -> {
          Errors.forCode(end.errorCode()).maybeThrow();
          return end;
        });
  }

  private synchronized void onResponse() {
    if (--pending == 0 && client != null) {
      client.close();
      client = null;
    }
  }
}
