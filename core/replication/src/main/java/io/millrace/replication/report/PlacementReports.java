package io.millrace.replication.report;

import io.millrace.replication.partition.Partition;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.DirectoryId;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.ClusterImage;
import org.apache.kafka.image.TopicsImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tells the controller in which log directory a replica lies, where that is not the one that the
/// metadata names (KIP-858).
///
/// A replica whose directory is gone, because its disk was replaced, is made anew and empty unless
/// it may be the last copy ([io.millrace.replication.MissingReplicas]). It is told of only when
/// there is a leader to copy from in a metadata image that has this broker's registration. Until
/// then the controller does not know its directory, and so cannot elect it: not even as the last
/// known leader of KIP-966, which it is where it registers last of all after a power failure. It
/// would have the others, who may have lost nothing, cut all that they have. A leader that is
/// elected after the registration ends that: nobody is the last known one any more, and this
/// replica is not in sync. Kafka's broker tells at once.
///
/// Where there is no other replica, nothing is left to wait for. Where no other replica has its
/// directory, one that no clean election would choose is told of. An unclean election then finds
/// it.
///
/// Lives on the metadata loop, but for [#report].
public final class PlacementReports {

  private static final Logger LOG = LoggerFactory.getLogger(PlacementReports.class);

  private final int brokerId;
  private final ControllerReports reports;
  private final Set<Partition> heldBack = new LinkedHashSet<>();

  public PlacementReports(int brokerId, ControllerReports reports) {
    this.brokerId = brokerId;
    this.reports = reports;
  }

  /// The replica is hosted now.
  ///
  /// @param named the directory that the metadata has for it, or a reserved id
  /// @param alone it is the partition's only replica
  public void onHosted(Partition partition, Uuid named, boolean alone) {
    if (named.equals(DirectoryId.MIGRATING) || named.equals(partition.hosted().directory().id())) {
      return;
    }
    if (DirectoryId.reserved(named) || alone) {
      report(partition);
      return;
    }
    LOG.warn(
        "{} starts empty in {}: its previous log directory {} is gone",
        partition.topicPartition(),
        partition.hosted().directory().path(),
        named);
    heldBack.add(partition);
  }

  /// The metadata has changed.
  ///
  /// @param registered it has this broker's registration
  public void onImage(TopicsImage topics, ClusterImage brokers, boolean registered) {
    if (!registered) {
      return;
    }
    heldBack.removeIf(partition -> {
      PartitionRegistration registration =
          topics.getPartition(partition.id().topicId(), partition.id().partition());
      boolean due =
          registration != null && (registration.leader >= 0 || isLastResort(registration, brokers));
      if (due) {
        report(partition);
      }
      return due;
    });
  }

  private boolean isLastResort(PartitionRegistration partition, ClusterImage brokers) {
    boolean isCandidate =
        Stream.of(partition.isr, partition.elr, partition.lastKnownElr)
            .anyMatch(candidates -> Replicas.contains(candidates, brokerId));
    return !isCandidate
        && Arrays.stream(partition.replicas)
            .mapToObj(brokers::broker)
            .noneMatch(each -> each != null && each.hasOnlineDir(partition.directory(each.id())));
  }

  /// The replica has left.
  public void forget(Partition partition) {
    heldBack.remove(partition);
  }

  /// Tells where the replica lies. Any thread.
  public void report(Partition partition) {
    reports.onPlaced(partition.id(), partition.hosted().directory().id());
  }

  /// Reports that the replica's log is missing.
  public void reportLost(TopicIdPartition replica) {
    reports.onPlaced(replica, DirectoryId.LOST);
  }

  /// Runs `action` once the controller has accepted every earlier [#reportLost]. Any thread.
  public void whenLossesReported(Runnable action) {
    reports.whenLossesReported(action);
  }
}
