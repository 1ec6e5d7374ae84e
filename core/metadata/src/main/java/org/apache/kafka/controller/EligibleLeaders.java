package org.apache.kafka.controller;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.DirectoryId;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.metadata.ClearElrRecord;
import org.apache.kafka.common.metadata.PartitionChangeRecord;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.jspecify.annotations.Nullable;

/// Reaches what the controller knows of a partition, and its way to write, which are
/// package-private.
public final class EligibleLeaders {

  /// The first version of the record that names eligible leaders, who have to be there already.
  private static final short RECORD_VERSION = 2;

  /// The first version of the record that names directories.
  private static final short DIRECTORIES_VERSION = 1;

  /// Of one call; the controller writes at most 10,000 records at once.
  private static final int MOST_RECORDS = 1_000;

  /// As the topic of a `ClearElrRecord`.
  private static final String ALL_TOPICS = "";

  private EligibleLeaders() {}

  /// Makes the active controller forget those eligible leaders of some partitions (KIP-966) that
  /// are no replicas of them any more.
  ///
  /// Kafka 4.4.0 (`PartitionChangeBuilder.maybePopulateTargetElr`) keeps every former member of the
  /// ISR, also one that a reassignment takes away. Nobody elects it as long as it is no replica;
  /// but when it becomes one again, it counts as one that has everything, with an empty log. Any
  /// thread.
  public static CompletableFuture<@Nullable Void> forgetStrangers(
      QuorumController controller,
      ControllerRequestContext context,
      Collection<TopicPartition> partitions) {
    return controller.appendWriteEvent(
        "forgetStrangersInElr",
        context.deadlineNs(),
        () ->
            ControllerResult.atomicOf(changes(controller.replicationControl(), partitions), null));
  }

  /// Forgets those eligible leaders, and then holds a clean election for each of the partitions
  /// that has no leader. Any thread.
  public static CompletableFuture<@Nullable Void> electWithoutStrangers(
      QuorumController controller,
      ControllerRequestContext context,
      List<TopicPartition> partitions) {
    List<TopicPartition> some = partitions.subList(0, Math.min(MOST_RECORDS, partitions.size()));
    // The controller's queue keeps the order: the election sees the first event's records.
    return CompletableFuture.allOf(
        forgetStrangers(controller, context, some),
        controller.appendWriteEvent(
            "electWithoutStrangers",
            context.deadlineNs(),
            () -> ControllerResult.of(elections(controller.replicationControl(), some), null)));
  }

  /// Handles ElectLeaders. An unclean election that names its partitions may also choose a replica
  /// whose log is lost, if no registered broker has a copy. That replica starts empty. Any thread.
  public static CompletableFuture<ElectLeadersResponseData> elect(
      Controller controller, ControllerRequestContext context, ElectLeadersRequestData request) {
    if (request.electionType() != ElectionType.UNCLEAN.value
        || request.topicPartitions() == null
        || !(controller instanceof QuorumController quorum)) {
      return controller.electLeaders(context, request);
    }
    // The controller's queue keeps the order: the election sees the first event's records.
    return quorum
        .appendWriteEvent(
            "resetLostReplicas",
            context.deadlineNs(),
            () -> ControllerResult.of(resetLost(quorum, request), null))
        .thenCombine(controller.electLeaders(context, request), (_, response) -> response);
  }

  private static List<ApiMessageAndVersion> resetLost(
      QuorumController controller, ElectLeadersRequestData request) {
    ReplicationControlManager replication = controller.replicationControl();
    List<ApiMessageAndVersion> records = new ArrayList<>();
    for (var topic : request.topicPartitions()) {
      for (int index : new TreeSet<>(topic.partitions())) {
        PartitionRegistration now =
            registration(replication, new TopicPartition(topic.topic(), index));
        int chosen = now == null ? -1 : replicaToReset(now, controller.clusterControl());
        if (now != null && chosen >= 0) {
          Uuid[] directories = now.directories.clone();
          directories[chosen] = DirectoryId.UNASSIGNED;
          records.add(
              new ApiMessageAndVersion(
                  new PartitionChangeRecord()
                      .setTopicId(replication.getTopicId(topic.topic()))
                      .setPartitionId(index)
                      .setDirectories(List.of(directories)),
                  DIRECTORIES_VERSION));
        }
      }
    }
    return records;
  }

  /// The index of the first lost replica on an active broker; -1 if there is none, or a copy
  /// exists.
  private static int replicaToReset(
      PartitionRegistration partition, ClusterControlManager brokers) {
    int chosen = -1;
    for (int i = partition.replicas.length - 1; i >= 0; i--) {
      BrokerRegistration broker = brokers.registration(partition.replicas[i]);
      if (broker != null && broker.hasOnlineDir(partition.directories[i])) {
        return -1;
      }
      if (partition.directories[i].equals(DirectoryId.LOST)
          && brokers.isActive(partition.replicas[i])) {
        chosen = i;
      }
    }
    return chosen;
  }

  /// The records that undo each `ClearElrRecord` for the partitions without a leader.
  ///
  /// Kafka forgets all eligible and last known leaders when `min.insync.replicas` changes, because
  /// a smaller ISR may then commit. An offline partition commits nothing, and without them it would
  /// need an unclean election.
  static List<ApiMessageAndVersion> keepOffline(
      ReplicationControlManager replication, List<ApiMessageAndVersion> records) {
    Set<String> cleared = new HashSet<>();
    for (ApiMessageAndVersion record : records) {
      if (record.message() instanceof ClearElrRecord clear) {
        cleared.add(Objects.requireNonNullElse(clear.topicName(), ALL_TOPICS));
      }
    }
    List<ApiMessageAndVersion> kept = new ArrayList<>();
    var offline = replication.brokersToIsrs().partitionsWithNoLeader();
    while (!cleared.isEmpty() && offline.hasNext() && kept.size() < MOST_RECORDS) {
      var id = offline.next();
      PartitionRegistration now = replication.getPartition(id.topicId(), id.partitionId());
      if (now.elr.length + now.lastKnownElr.length > 0
          && (cleared.contains(ALL_TOPICS)
              || cleared.contains(replication.getTopic(id.topicId()).name()))) {
        kept.add(
            new ApiMessageAndVersion(
                new PartitionChangeRecord()
                    .setTopicId(id.topicId())
                    .setPartitionId(id.partitionId())
                    .setEligibleLeaderReplicas(Replicas.toList(now.elr))
                    .setLastKnownElr(Replicas.toList(now.lastKnownElr)),
                RECORD_VERSION));
      }
    }
    return kept;
  }

  /// Whether one of the partition's eligible leaders is no replica of it.
  public static boolean hasStrangers(PartitionRegistration partition) {
    return Arrays.stream(partition.elr).anyMatch(id -> !isReplica(partition, id));
  }

  private static List<ApiMessageAndVersion> elections(
      ReplicationControlManager replication, List<TopicPartition> partitions) {
    List<ApiMessageAndVersion> records = new ArrayList<>();
    for (TopicPartition partition : partitions) {
      PartitionRegistration now = registration(replication, partition);
      if (now != null && !now.hasLeader()) {
        // Where no replica may lead yet, the next broker that is unfenced is tried as usual.
        var _ =
            replication.electLeader(
                partition.topic(), partition.partition(), ElectionType.PREFERRED, records);
      }
    }
    return records;
  }

  /// The partitions that still have these partition epochs, including uncommitted changes. Any
  /// thread.
  public static CompletableFuture<List<TopicPartition>> unchanged(
      QuorumController controller,
      ControllerRequestContext context,
      Map<TopicPartition, Integer> epochs) {
    return controller.appendReadEvent(
        "findUnchangedPartitions",
        context.deadlineNs(),
        () ->
            epochs.entrySet().stream()
                .filter(it ->
                    registration(controller.replicationControl(), it.getKey())
                            instanceof PartitionRegistration now
                        && now.partitionEpoch == it.getValue())
                .map(Map.Entry::getKey)
                .toList());
  }

  static @Nullable PartitionRegistration registration(
      ReplicationControlManager replication, TopicPartition partition) {
    Uuid topic = replication.getTopicId(partition.topic());
    return topic == null ? null : replication.getPartition(topic, partition.partition());
  }

  private static List<ApiMessageAndVersion> changes(
      ReplicationControlManager replication, Collection<TopicPartition> partitions) {
    List<ApiMessageAndVersion> changes = new ArrayList<>();
    for (TopicPartition partition : partitions) {
      PartitionRegistration now = registration(replication, partition);
      if (now != null && hasStrangers(now)) {
        changes.add(
            new ApiMessageAndVersion(
                new PartitionChangeRecord()
                    .setTopicId(replication.getTopicId(partition.topic()))
                    .setPartitionId(partition.partition())
                    .setEligibleLeaderReplicas(
                        Arrays.stream(now.elr).filter(id -> isReplica(now, id)).boxed().toList()),
                RECORD_VERSION));
      }
    }
    return changes;
  }

  private static boolean isReplica(PartitionRegistration partition, int id) {
    return Replicas.contains(partition.replicas, id);
  }
}
