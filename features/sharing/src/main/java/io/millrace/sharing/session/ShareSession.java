package io.millrace.sharing.session;

import io.millrace.replication.partition.Partition;
import io.millrace.runtime.budget.Charge;
import io.millrace.sharing.ShareLimits;
import io.millrace.sharing.partition.SharePartition;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/// The partitions that one member fetches from this broker. A session belongs to the principal that
/// opened it, and ends with its connection.
final class ShareSession {
  final LocalGroup group;
  final String member;
  final KafkaPrincipal principal;
  String connection = "";
  int nextEpoch;

  /// The fetch that waits for records, if any.
  @Nullable PendingRequest waiting;

  /// In the order of the next fetch. A value is null until this broker has served the partition.
  private final LinkedHashMap<PartitionId, @Nullable SharePartition> partitions =
      new LinkedHashMap<>();

  final Charge charge;
  final OrderedPace pace = new OrderedPace();

  ShareSession(LocalGroup group, String member, KafkaPrincipal principal, Charge charge) {
    this.group = group;
    this.member = member;
    this.principal = principal;
    this.charge = charge;
  }

  List<PartitionId> partitions() {
    return new ArrayList<>(partitions.keySet());
  }

  /// Returns false if a limit is reached.
  boolean add(PartitionId id) {
    if (!partitions.containsKey(id)
        && partitions.size() < ShareLimits.PARTITIONS_PER_SESSION
        && charge.tryAdd(ShareLimits.SESSION_PARTITION_BYTES)) {
      partitions.put(id, null);
    }
    return partitions.containsKey(id);
  }

  /// The member's locks in the partition remain valid.
  void remove(PartitionId id) {
    if (partitions.containsKey(id)) {
      charge.add(-ShareLimits.SESSION_PARTITION_BYTES);
      SharePartition partition = partitions.remove(id);
      if (partition != null) {
        partition.detach();
      }
    }
  }

  /// Returns null if the broker has reached its limit of share-partitions.
  @Nullable SharePartition attach(PartitionId id, Partition leader) {
    SharePartition partition = partitions.get(id);
    if (partition == null || partition.isClosed()) {
      partition = group.load(id, leader, charge);
      partitions.put(id, partition);
      if (partition != null) {
        partition.attach();
      }
    }
    return partition;
  }

  /// Moves a partition that returned records to the end, so that it cannot starve the others.
  void rotate(PartitionId id) {
    partitions.putLast(id, partitions.get(id));
  }

  void endWait() {
    if (waiting != null) {
      waiting.endFetch();
    }
  }
}
