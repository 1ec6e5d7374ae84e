package io.millrace.replication;

import io.millrace.directories.DeletionReason;
import io.millrace.directories.LogDirectories;
import io.millrace.log.LogEnvironment;
import io.millrace.log.hosted.HostedLog;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.replication.hosted.FolderChanges;
import io.millrace.replication.hosted.LateReplicas;
import io.millrace.replication.hosted.ReplicaPlacement;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.state.TopicSettings;
import io.millrace.runtime.ShortageException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.DirectoryId;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds or makes the log of each replica that the metadata places here, in the right directory.
/// Used on the metadata loop.
final class ReplicaLogs {

  private static final Logger LOG = LoggerFactory.getLogger(ReplicaLogs.class);

  private final int brokerId;
  private final LogDirectories directories;
  private final LogEnvironment environment;
  private final BrokerServices services;
  private final LateReplicas late;
  private final FolderChanges folders;
  private final MissingReplicas missing;
  private final IncomingCopies copies;
  private final Set<Uuid> offlineHere = new LinkedHashSet<>();

  /// @param late replicas that could not be made for want of room
  ReplicaLogs(
      int brokerId,
      LogDirectories directories,
      LogEnvironment environment,
      BrokerServices services,
      LateReplicas late,
      MissingReplicas missing,
      IncomingCopies copies) {
    this.brokerId = brokerId;
    this.directories = directories;
    this.environment = environment;
    this.services = services;
    this.late = late;
    this.folders = new FolderChanges(environment.world());
    this.missing = missing;
    this.copies = copies;
  }

  /// Which of the logs that a start finds are replicas of this broker.
  LogDirectories.Verdict verdict(MetadataImage image, boolean restored) {
    return new LogDirectories.Verdict() {
      @Override
      public boolean isRestored() {
        return restored;
      }

      @Override
      public boolean belongsHere(TopicPartition partition, Uuid topicId, LogDirectory directory) {
        return isReplica(image, partition, topicId, directory);
      }

      @Override
      public Uuid idOf(String name) {
        TopicImage topic = image.topics().getTopic(name);
        return topic == null ? Uuid.ZERO_UUID : topic.id();
      }
    };
  }

  private boolean isReplica(
      MetadataImage image, TopicPartition partition, Uuid topicId, LogDirectory directory) {
    TopicImage topic = image.topics().getTopic(partition.topic());
    if (topic == null || (!topicId.equals(Uuid.ZERO_UUID) && !topicId.equals(topic.id()))) {
      return false;
    }
    PartitionRegistration registration = topic.partitions().get(partition.partition());
    if (registration == null) {
      return false;
    }
    ReplicaPlacement placement = ReplicaPlacement.of(registration, brokerId);
    return placement.here()
        && (placement.brokerChooses()
            || placement.directory().equals(directory.id())
            || directories.futures().hasLeft(placement.directory(), partition)
            || isGone(placement.directory()));
  }

  /// Whether the metadata names a directory that this broker has no more: its disk was replaced.
  /// While a directory is offline, it may be that one.
  private boolean isGone(Uuid directory) {
    return directories.directory(directory) == null
        && directories.directories().stream().allMatch(LogDirectory::isOnline);
  }

  /// The replica with its log; null where it cannot be served.
  @Nullable Partition host(
      TopicIdPartition id,
      ReplicaPlacement placement,
      TopicSettings topicSettings,
      boolean onlyReplica) {
    if (missing.contains(id)) {
      return null;
    }
    if (folders.isPending(id.topicPartition()) || !deleteLeftover(id)) {
      late.add(id);
      return null;
    }
    try {
      HostedLog hosted = directories.log(id.topicPartition());
      boolean created = hosted == null;
      if (hosted == null) {
        LogDirectory directory = directories.directory(placement.directory());
        if (placement.mayBeOffline(directories)) {
          if (offlineHere.add(placement.directory())) {
            LOG.error(
                "Log directory {} is not online here: {} and others in it are not served",
                placement.directory(),
                id.topicPartition());
          }
          return null;
        }
        if (directory == null) {
          // Replacements of lost replicas belong on the new disk. Other logs avoid it.
          boolean isNew = placement.directory().equals(DirectoryId.UNASSIGNED);
          directory = copies.place(id, each -> isNew && missing.areExpectedIn(each));
        }
        hosted = create(id, directory, topicSettings);
      } else {
        directories.notes().admit(topicSettings.log());
        synchronizedConfig(hosted, topicSettings);
      }
      // A new log is empty, or restored from the trash and committed.
      long highWatermark =
          created
              ? hosted.log().recoveryPoint()
              : directories.checkpointedHighWatermark(id.topicPartition());
      if (onlyReplica && !topicSettings.policy().history().isShared()) {
        hosted.log().inventory().reserveLostOffsets(highWatermark);
      }
      Partition partition = new Partition(id, brokerId, hosted, highWatermark, services);
      // A snapshot of the assigned directory may be older than the replica.
      if (!created || directories.directory(placement.directory()) != null) {
        partition
            .comparison()
            .require(
                created,
                directories.notes().unbrokenBrokerEpoch() >= 0
                    || !directories.notes().copies().isEmpty());
      }
      directories.attach(id.topicPartition(), partition);
      return partition;
    } catch (ShortageException e) {
      LOG.error(
          "{} is not served until it can be created: {}", id.topicPartition(), e.getMessage());
      late.add(id);
      return null;
    } catch (IOException e) {
      LOG.error("{} cannot be created: it is not served", id.topicPartition(), e);
      return null;
    }
  }

  /// A log that was loaded has no owner yet, so nobody else touches it.
  private static void synchronizedConfig(HostedLog hosted, TopicSettings topicSettings) {
    hosted.log().updateConfig(topicSettings.log());
  }

  private HostedLog create(TopicIdPartition id, LogDirectory directory, TopicSettings settings)
      throws IOException {
    TopicPartition partition = id.topicPartition();
    return folders.create(
        directory,
        partition,
        () -> directories.create(environment, partition, id.topicId(), directory, settings.log()),
        () -> delete(directory, Map.of(partition, new DeletionReason.Reassigned())));
  }

  /// The logs of one directory share their syncs.
  void delete(Map<Partition, DeletionReason> reasons) {
    Map<LogDirectory, List<Partition>> byDirectory = new LinkedHashMap<>();
    for (Partition partition : reasons.keySet()) {
      byDirectory
          .computeIfAbsent(partition.hosted().directory(), _ -> new ArrayList<>())
          .add(partition);
    }
    byDirectory.forEach((directory, partitions) -> {
      Map<TopicPartition, DeletionReason> logs = new LinkedHashMap<>();
      partitions.forEach(it -> logs.put(it.topicPartition(), reasons.get(it)));
      folders.run(
          directory,
          List.copyOf(logs.keySet()),
          () -> {
            partitions.forEach(Partition::awaitSteps);
            delete(directory, logs);
          });
    });
  }

  private void delete(LogDirectory directory, Map<TopicPartition, DeletionReason> logs) {
    try {
      directories.delete(logs);
    } catch (IOException e) {
      LOG.error("{} cannot be deleted", logs.keySet(), e);
      directories.fail(directory, e);
    }
  }

  /// A log that was restored during a stall has no replica, and may have outlived its topic.
  ///
  /// @return false while its deletion is pending
  private boolean deleteLeftover(TopicIdPartition id) {
    TopicPartition partition = id.topicPartition();
    if (folders.takeKept(partition) instanceof HostedLog kept
        && !kept.topicId().equals(id.topicId())) {
      var reason = new DeletionReason.TopicDeleted(kept.log().recoveryPoint(), true);
      return folders.run(
          kept.directory(),
          List.of(partition),
          () -> delete(kept.directory(), Map.of(partition, reason)));
    }
    return true;
  }
}
