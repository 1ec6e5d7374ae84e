package org.apache.kafka.controller;

import io.millrace.metadata.config.Rack;
import io.millrace.metadata.config.RegionSettings;
import io.millrace.metadata.impairment.ClusterConditions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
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
public final class ImpairedReplicas {
  private static final int MAX_RECORDS = 5_000;
  private static final Comparator<TopicIdPartition> ORDER =
      Comparator.comparing(TopicIdPartition::topicId).thenComparing(TopicIdPartition::partitionId);

  private final QuorumController controller;
  private final ClusterConditions conditions;
  private final Map<String, ?> staticProperties;

  /// The leaderships that each broker has lost. The sets belong to the controller's thread.
  private final Map<Integer, Set<TopicIdPartition>> displaced = new ConcurrentHashMap<>();

  public ImpairedReplicas(
      QuorumController controller, ClusterConditions conditions, Map<String, ?> staticProperties) {
    this.controller = controller;
    this.conditions = conditions;
    this.staticProperties = staticProperties;
  }

  /// The next heartbeat repeats a change that fails. Any thread.
  public void onHeartbeat(int broker, boolean impaired) {
    if (impaired || displaced.containsKey(broker)) {
      var _ =
          controller.appendWriteEvent(
              "moveImpairedReplicas",
              OptionalLong.empty(),
              () -> ControllerResult.of(decide(broker), null));
    }
  }

  private List<ApiMessageAndVersion> decide(int broker) {
    ReplicationControlManager replication = controller.replicationControl();
    Set<TopicIdPartition> lost = displaced.computeIfAbsent(broker, _ -> new TreeSet<>(ORDER));
    Set<TopicIdPartition> partitions = new TreeSet<>(ORDER);
    partitions.addAll(lost);
    replication.brokersToIsrs().partitionsWithBrokerInIsr(broker).forEachRemaining(partitions::add);
    List<ApiMessageAndVersion> records = new ArrayList<>();
    for (TopicIdPartition id : partitions) {
      PartitionRegistration now = replication.getPartition(id.topicId(), id.partitionId());
      if (now == null || now.preferredReplica() != broker || now.leader == broker) {
        lost.remove(id);
      }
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
        if (now.leader == broker) {
          lost.add(id);
        }
      } else if (lost.contains(id) && canTakeOver(broker, now)) {
        change.setLeader(broker);
      }
      if (!PartitionChangeBuilder.changeRecordIsNoOp(change)) {
        records.add(new ApiMessageAndVersion(change, (short) 0));
      }
    }
    if (lost.isEmpty()) {
      displaced.remove(broker);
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
    if (suffices(rest, now, controller.replicationControl().getTopic(change.topicId()).name())) {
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

  private boolean suffices(int[] isr, PartitionRegistration partition, String topic) {
    ConfigurationControlManager configs = controller.configurationControl();
    int minRacks =
        RegionSettings.of(
                configs.currentTopicConfig(topic), configs.clusterConfig(), staticProperties)
            .minInSyncRacks();
    return isr.length >= controller.replicationControl().getTopicEffectiveMinIsr(topic)
        && (minRacks <= 1 || regions(isr) >= Math.min(minRacks, regions(partition.isr)));
  }

  private int regions(int[] brokers) {
    return Rack.countRegions(
        brokers, id -> Rack.regionOfBroker(controller.clusterControl().registration(id)));
  }
}
