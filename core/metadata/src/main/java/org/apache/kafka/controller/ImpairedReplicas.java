package org.apache.kafka.controller;

import io.millrace.metadata.impairment.ClusterConditions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.metadata.PartitionChangeRecord;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.common.TopicIdPartition;

/// Moves leadership away from impaired directories, and back when they have recovered. Each
/// decision is one controller event, so two brokers cannot both give up a partition.
///
/// 1. Nothing changes without another in-sync replica that can take over.
/// 2. A replica leaves the ISR only if the rest satisfies `min.insync.replicas` and
///    `min.insync.racks`. So the eligible leader replicas never change.
/// 3. The rest must also survive one more failure, unless the replica's disk rejects its appends:
///    Kafka would remove that replica too.
public record ImpairedReplicas(
    QuorumController controller, ClusterConditions conditions, IsrRequirements requirements) {
  private static final int MAX_RECORDS = 5_000;
  private static final Comparator<TopicIdPartition> ORDER =
      Comparator.comparing(TopicIdPartition::topicId).thenComparing(TopicIdPartition::partitionId);

  /// The next heartbeat repeats a change that fails. Any thread.
  ///
  /// @param claims the partitions that the broker wants to lead again, after an impairment or a
  ///   restart
  public void onHeartbeat(int broker, boolean impaired, Set<TopicIdPartition> claims) {
    if (impaired || !claims.isEmpty()) {
      var _ =
          controller.appendWriteEvent(
              "moveImpairedReplicas",
              OptionalLong.empty(),
              () -> ControllerResult.of(decide(broker, impaired, claims), null));
    }
  }

  private List<ApiMessageAndVersion> decide(
      int broker, boolean impaired, Set<TopicIdPartition> claims) {
    ReplicationControlManager replication = controller.replicationControl();
    Set<TopicIdPartition> partitions = new TreeSet<>(ORDER);
    partitions.addAll(claims);
    if (impaired) {
      replication
          .brokersToIsrs()
          .partitionsWithBrokerInIsr(broker)
          .forEachRemaining(partitions::add);
    }
    List<ApiMessageAndVersion> records = new ArrayList<>();
    for (TopicIdPartition id : partitions) {
      PartitionRegistration now = replication.getPartition(id.topicId(), id.partitionId());
      if (now == null
          || !now.hasLeader()
          || !Replicas.contains(now.isr, broker)
          || records.size() == MAX_RECORDS) {
        continue;
      }
      var change =
          new PartitionChangeRecord().setTopicId(id.topicId()).setPartitionId(id.partitionId());
      if (conditions.isImpaired(broker, now.directory(broker))) {
        withdraw(broker, now, change);
      } else if (claims.contains(id)
          && now.leader != broker
          && now.preferredReplica() == broker
          && canTakeOver(broker, now)) {
        change.setLeader(broker);
      }
      if (!PartitionChangeBuilder.changeRecordIsNoOp(change)) {
        records.add(new ApiMessageAndVersion(change, (short) 0));
      }
    }
    return records;
  }

  private void withdraw(int broker, PartitionRegistration now, PartitionChangeRecord change) {
    int[] rest = Replicas.copyWithout(now.isr, broker);
    OptionalInt successor =
        Arrays.stream(now.replicas)
            .filter(id -> Replicas.contains(rest, id) && canTakeOver(id, now))
            .findFirst();
    if (successor.isEmpty()) {
      return;
    }
    if (now.leader == broker) {
      change.setLeader(successor.getAsInt());
    }
    int[] available =
        Arrays.stream(rest)
            .filter(id -> !conditions.isUnavailable(id, now.directory(id)))
            .toArray();
    if ((requirements.survivesFailure(available, now)
            || conditions.isExhausted(broker, now.directory(broker)))
        && requirements.allowsWrites(rest, now, change.topicId())) {
      change.setIsr(Replicas.toList(rest));
    }
  }

  private boolean canTakeOver(int broker, PartitionRegistration partition) {
    ClusterControlManager cluster = controller.clusterControl();
    Uuid directory = partition.directory(broker);
    return cluster.isActive(broker)
        && cluster.hasOnlineDir(broker, directory)
        && conditions.canTakeOver(broker, directory);
  }
}
