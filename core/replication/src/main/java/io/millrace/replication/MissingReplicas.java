package io.millrace.replication;

import io.millrace.directories.LogDirectories;
import io.millrace.directories.ReplicaInventory;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.replication.hosted.ReplicaPlacement;
import io.millrace.replication.report.PlacementReports;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.DirectoryId;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.image.TopicsImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Replicas whose log existed on this broker and was not found at startup: a disk is not mounted,
/// was replaced or dropped from `log.dirs`, or a folder was removed.
///
/// The log may have been the last copy, so no empty log takes its place. The replica is assigned to
/// [DirectoryId#LOST], which excludes it from elections, until one of these happens:
///
/// - A later start finds the log.
/// - Another broker leads the partition. The replica is created and copies that leader.
/// - An operator accepts the loss with an unclean election. The controller then resets the
///   assignment to [DirectoryId#UNASSIGNED], and the replica is created empty.
///
/// Changed on the metadata loop; any thread may read.
public final class MissingReplicas {

  private static final Logger LOG = LoggerFactory.getLogger(MissingReplicas.class);

  /// Tiered storage rebuilds this topic from the object store.
  private static final String REMOTE_LOG_METADATA = "__remote_log_metadata";

  /// @param directory the former directory's path, or its id where no inventory has the path
  /// @param assigned the directory in the latest metadata
  private record Missing(String directory, Uuid assigned) {}

  private final int brokerId;
  private final LogDirectories directories;
  private final PlacementReports placements;
  private final Map<TopicIdPartition, Missing> missing = new LinkedHashMap<>();

  /// Leaderless replicas whose assigned directory is gone, and whose log was found in another one.
  /// That copy may be outdated, so [PlacementReports] keeps it from being elected.
  private final Map<TopicIdPartition, Uuid> displaced = new LinkedHashMap<>();

  private volatile boolean lostReplicatedLog;

  MissingReplicas(int brokerId, LogDirectories directories, PlacementReports placements) {
    this.brokerId = brokerId;
    this.directories = directories;
    this.placements = placements;
  }

  /// Compares the loaded logs with the first image, before any log is created.
  ///
  /// @param restored whether the metadata was restored. It may then assign replicas that had moved
  ///   away, and that no inventory lists
  synchronized void onLoaded(TopicsImage topics, boolean restored) {
    for (TopicImage topic : new TreeMap<>(topics.topicsByName()).values()) {
      new TreeMap<>(topic.partitions())
          .forEach((index, partition) ->
              check(new TopicIdPartition(topic.id(), index, topic.name()), partition, restored));
    }
    directories.inventory().start();
    byDirectory()
        .forEach((directory, replicas) ->
            LOG.error(
                "{} logs are missing from log directory {}, such as {}. They stay offline until they are"
                    + " restored or another replica leads. See `millrace health`",
                replicas.size(),
                directory,
                replicas.getFirst().topicPartition()));
  }

  private void check(TopicIdPartition id, PartitionRegistration partition, boolean restored) {
    ReplicaPlacement placement = ReplicaPlacement.of(partition, brokerId);
    if (!placement.here()) {
      return;
    }
    if (directories.log(id.topicPartition()) != null) {
      if (isDisplaced(partition)) {
        displaced.put(id, placement.directory());
      }
      return;
    }
    String former = formerDirectory(id, placement, restored);
    if (former == null) {
      return;
    }
    if (placement.mayBeOffline(directories)) {
      directories.inventory().retain(id, former);
      return;
    }
    boolean replicated = partition.replicas.length > 1;
    if (replicated) {
      lostReplicatedLog = true;
    }
    boolean recoverable =
        replicated ? hasOtherLeader(partition) : id.topic().equals(REMOTE_LOG_METADATA);
    if (!recoverable) {
      missing.put(id, new Missing(former, placement.directory()));
      directories.inventory().retain(id, former);
      placements.reportLost(id);
    }
  }

  /// Null if the log was never created. An assignment to a directory without an inventory counts as
  /// proof that it was: a new disk may have been formatted with the id of the old one.
  private @Nullable String formerDirectory(
      TopicIdPartition id, ReplicaPlacement placement, boolean restored) {
    ReplicaInventory inventory = directories.inventory();
    String listed = inventory.formerDirectory(id);
    if (listed != null || (placement.brokerChooses() && !placement.isLost())) {
      return listed;
    }
    LogDirectory assigned = directories.directory(placement.directory());
    if (assigned != null) {
      return inventory.wasFoundIn(assigned) && !restored ? null : assigned.name();
    }
    List<LogDirectory> fresh =
        directories.directories().stream().filter(each -> !inventory.wasFoundIn(each)).toList();
    return fresh.size() == 1 ? fresh.getFirst().name() : placement.directory().toString();
  }

  private boolean isDisplaced(PartitionRegistration partition) {
    ReplicaPlacement placement = ReplicaPlacement.of(partition, brokerId);
    return partition.replicas.length > 1
        && !hasOtherLeader(partition)
        && !placement.brokerChooses()
        && directories.directory(placement.directory()) == null
        && !placement.mayBeOffline(directories);
  }

  private boolean hasOtherLeader(PartitionRegistration partition) {
    return partition.hasLeader() && partition.leader != brokerId;
  }

  /// Releases the replicas that may be created now, or belong here no longer. Called before the
  /// partitions follow the image.
  synchronized void onImage(TopicsImage topics) {
    displaced
        .keySet()
        .removeIf(id ->
            !(topics.getPartition(id.topicId(), id.partition()) instanceof PartitionRegistration now
                && isDisplaced(now)));
    for (var entries = missing.entrySet().iterator(); entries.hasNext(); ) {
      var entry = entries.next();
      TopicIdPartition id = entry.getKey();
      PartitionRegistration partition = topics.getPartition(id.topicId(), id.partition());
      if (partition != null && staysOffline(entry.getValue(), partition)) {
        entry.setValue(new Missing(entry.getValue().directory(), partition.directory(brokerId)));
      } else {
        entries.remove();
        directories.inventory().release(id);
      }
    }
  }

  private boolean staysOffline(Missing replica, PartitionRegistration partition) {
    ReplicaPlacement placement = ReplicaPlacement.of(partition, brokerId);
    boolean lossAccepted =
        placement.directory().equals(DirectoryId.UNASSIGNED)
            && !replica.assigned().equals(DirectoryId.UNASSIGNED);
    return placement.here() && !lossAccepted && !hasOtherLeader(partition);
  }

  /// Runs `action` once the controller knows which logs are missing. A broker that is unfenced
  /// earlier can be elected without its log, and the other missing replicas would then start empty.
  public synchronized void whenReported(Runnable action) {
    if (missing.isEmpty()) {
      action.run();
    } else {
      placements.whenLossesReported(action);
    }
  }

  synchronized boolean contains(TopicIdPartition id) {
    return missing.containsKey(id);
  }

  /// Whether logs are missing from this path. It may be a bare mount point, whose content the disk
  /// hides when it is mounted.
  synchronized boolean areExpectedIn(LogDirectory directory) {
    String name = directory.name();
    return missing.values().stream().anyMatch(replica -> replica.directory().equals(name));
  }

  /// Whether the start missed a log that has other replicas. The broker must then register as
  /// uncleanly stopped, or its empty replacement could remain an eligible leader.
  public boolean lostReplicatedLog() {
    return lostReplicatedLog;
  }

  /// The replicas that are still missing, by their former directory.
  public synchronized Map<String, List<TopicIdPartition>> byDirectory() {
    Map<String, List<TopicIdPartition>> grouped = new TreeMap<>();
    missing.forEach((id, replica) ->
        grouped.computeIfAbsent(replica.directory(), _ -> new ArrayList<>()).add(id));
    displaced.forEach((id, directory) ->
        grouped.computeIfAbsent(directory.toString(), _ -> new ArrayList<>()).add(id));
    return grouped;
  }
}
