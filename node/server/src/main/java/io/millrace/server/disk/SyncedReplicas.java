package io.millrace.server.disk;

import io.millrace.directories.health.DiskWatch;
import io.millrace.log.PartitionLog;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.metadata.impairment.Redundancy;
import io.millrace.replication.partition.Partition;
import io.millrace.spi.BrokerContext;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;

/// The replicas of one directory that sync before they acknowledge. It reads their logs without
/// their guards, which a hanging call may hold. Owned by the supervisor's loop.
final class SyncedReplicas implements DiskWatch.Acknowledgements {
  private record Wait(TopicPartition partition, long durableEnd) {}

  private final BrokerContext broker;
  private final LogDirectory directory;
  private Set<Wait> waits = new HashSet<>();

  SyncedReplicas(BrokerContext broker, LogDirectory directory) {
    this.broker = broker;
    this.directory = directory;
  }

  /// `acks=all` waits for the whole ISR, so a new leader alone shortens no wait.
  @Override
  public boolean canAvoidSyncs() {
    return partitions().anyMatch(this::mayLeaveIsr);
  }

  private boolean mayLeaveIsr(Partition partition) {
    var id = partition.id();
    return broker.quorum().image().topics().getPartition(id.topicId(), id.partition())
            instanceof PartitionRegistration now
        && Redundancy.survivesFailure(
            Replicas.copyWithout(now.isr, broker.nodeId()), now.replicas, _ -> null);
  }

  @Override
  public boolean areBlocked() {
    Set<Wait> before = waits;
    waits = new HashSet<>();
    for (Partition partition : partitions().toList()) {
      PartitionLog log = partition.hosted().log();
      long durableEnd = log.durableEnd();
      if (durableEnd < log.logEndOffset()) {
        waits.add(new Wait(partition.topicPartition(), durableEnd));
      }
    }
    return waits.stream().anyMatch(before::contains);
  }

  private Stream<Partition> partitions() {
    return broker.partitions().table().partitions().stream()
        .filter(it -> it.hosted().directory() == directory)
        .filter(it -> it.hosted().log().config().syncsBeforeAck());
  }
}
