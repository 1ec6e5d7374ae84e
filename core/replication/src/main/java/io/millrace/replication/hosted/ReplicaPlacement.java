package io.millrace.replication.hosted;

import io.millrace.directories.LogDirectories;
import io.millrace.log.hosted.LogDirectory;
import org.apache.kafka.common.DirectoryId;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;
import org.jspecify.annotations.Nullable;

/// Where the metadata puts this broker's replica of a partition.
///
/// @param directory id of the log directory; a reserved id when it leaves the choice to the broker
public record ReplicaPlacement(boolean here, Uuid directory) {

  private static final ReplicaPlacement ELSEWHERE =
      new ReplicaPlacement(false, DirectoryId.UNASSIGNED);

  public static ReplicaPlacement of(PartitionRegistration registration, int brokerId) {
    for (int i = 0; i < registration.replicas.length; i++) {
      if (registration.replicas[i] == brokerId) {
        return new ReplicaPlacement(true, registration.directories[i]);
      }
    }
    return ELSEWHERE;
  }

  /// The leader epoch after a replica's removal, if the replica took part until then: it was in
  /// sync, or was being added. Otherwise -1, and also if one image has skipped so many changes that
  /// the broker cannot tell.
  ///
  /// @param before null after a snapshot
  public static int handoverEpoch(
      @Nullable PartitionRegistration before, PartitionRegistration after, int brokerId) {
    if (before == null || after.leaderEpoch > before.leaderEpoch + 1) {
      return -1;
    }
    boolean expected =
        Replicas.contains(before.removingReplicas, brokerId)
            || after.partitionEpoch == before.partitionEpoch + 1;
    return Replicas.contains(before.addingReplicas, brokerId)
            || (expected && Replicas.contains(before.isr, brokerId))
        ? after.leaderEpoch
        : -1;
  }

  public boolean brokerChooses() {
    return DirectoryId.reserved(directory);
  }

  /// Whether this broker has reported the replica's log as missing.
  public boolean isLost() {
    return directory.equals(DirectoryId.LOST);
  }

  /// Whether the assigned directory may be one that has failed. The id of such a directory is not
  /// always known.
  public boolean mayBeOffline(LogDirectories directories) {
    return !brokerChooses()
        && directories.directory(directory) == null
        && !directories.directories().stream().allMatch(LogDirectory::isOnline);
  }
}
