package org.apache.kafka.controller;

import io.millrace.metadata.config.Rack;
import io.millrace.metadata.config.RegionSettings;
import io.millrace.metadata.impairment.Redundancy;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.server.common.TopicIdPartition;
import org.jspecify.annotations.Nullable;

/// Evaluates what a partition's ISR would provide without some of its members. Used in controller
/// events.
public record IsrRequirements(QuorumController controller, Map<String, ?> staticProperties) {

  /// Finds the silent brokers whose fencing would let a partition commit records without
  /// [Redundancy], or elect a replica that lacks acknowledged records, or only take partitions
  /// offline. Any thread; the arguments run in the controller's queue.
  public void findNeeded(Supplier<Set<Integer>> silentBrokers, Consumer<BrokerRegistration> found) {
    controller.appendControlEvent(
        "findNeededBrokers",
        () -> {
          Set<Integer> silent = controller.isActive() ? silentBrokers.get() : Set.of();
          for (int id : silent) {
            BrokerRegistration broker = controller.clusterControl().registration(id);
            if (broker != null
                && !broker.fenced()
                && (hasOnlySingleReplicas(id) || isNeeded(id, silent))) {
              found.accept(broker);
            }
          }
        });
  }

  private boolean hasOnlySingleReplicas(int broker) {
    ReplicationControlManager replication = controller.replicationControl();
    var all = replication.brokersToIsrs().partitionsWithBrokerInIsr(broker);
    boolean single = all.hasNext();
    while (single && all.hasNext()) {
      TopicIdPartition id = all.next();
      PartitionRegistration partition = replication.getPartition(id.topicId(), id.partitionId());
      single = partition != null && partition.replicas.length == 1;
    }
    return single;
  }

  private boolean isNeeded(int broker, Set<Integer> silent) {
    ReplicationControlManager replication = controller.replicationControl();
    for (var all = replication.brokersToIsrs().partitionsWithBrokerInIsr(broker); all.hasNext(); ) {
      TopicIdPartition id = all.next();
      PartitionRegistration partition = replication.getPartition(id.topicId(), id.partitionId());
      if (partition != null) {
        int[] responsive =
            Arrays.stream(partition.isr).filter(it -> !silent.contains(it)).toArray();
        if (responsive.length == 0 && mayElectOutsideIsr(partition, id.topicId())) {
          return true;
        }
        // If all are silent, the first that returns may lead alone.
        int[] rest = responsive.length > 0 ? responsive : new int[] {broker};
        if (partition.isr.length > 1
            && !survivesFailure(rest, partition)
            && allowsWrites(rest, partition, id.topicId())) {
          return true;
        }
      }
    }
    return false;
  }

  private boolean mayElectOutsideIsr(PartitionRegistration partition, Uuid topicId) {
    String topic = controller.replicationControl().getTopic(topicId).name();
    return partition.elr.length > 0
        || (partition.replicas.length > partition.isr.length
            && controller.configurationControl().uncleanLeaderElectionEnabledForTopic(topic));
  }

  /// Whether these replicas satisfy `min.insync.replicas` and `min.insync.racks`.
  boolean allowsWrites(int[] isr, PartitionRegistration partition, Uuid topicId) {
    String topic = controller.replicationControl().getTopic(topicId).name();
    ConfigurationControlManager configs = controller.configurationControl();
    int minRacks =
        RegionSettings.of(
                configs.currentTopicConfig(topic), configs.clusterConfig(), staticProperties)
            .minInSyncRacks();
    return isr.length >= controller.replicationControl().getTopicEffectiveMinIsr(topic)
        && (minRacks <= 1 || regions(isr) >= Math.min(minRacks, regions(partition.isr)));
  }

  /// Whether a copy remains after the loss of any one broker, zone or region.
  boolean survivesFailure(int[] isr, PartitionRegistration partition) {
    return Redundancy.survivesFailure(isr, partition.replicas, this::rackOf)
        && Redundancy.survivesFailure(isr, partition.replicas, this::regionOf);
  }

  private int regions(int[] brokers) {
    return Rack.countRegions(brokers, this::regionOf);
  }

  private @Nullable String regionOf(int broker) {
    return Rack.regionOf(rackOf(broker));
  }

  private @Nullable String rackOf(int id) {
    BrokerRegistration broker = controller.clusterControl().registration(id);
    return broker == null ? null : broker.rack().orElse(null);
  }
}
