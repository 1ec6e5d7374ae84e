package io.millrace.directories;

import io.millrace.log.LogOpenState;
import io.millrace.log.budget.UnusedSpace;
import io.millrace.log.history.TruncationDriver.Saved;
import io.millrace.log.history.TruncationReason;
import io.millrace.log.hosted.HostedLog;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.log.hosted.OwnedLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// The calls from log directories and replicas to the trash, which is a feature. The defaults keep
/// nothing. Thread-safe; methods that throw [IOException] block.
public interface DirectoryTrash {
  DirectoryTrash NONE = new DirectoryTrash() {};

  /// Restored logs that wait for the creation of their topic.
  interface StagedLogs {
    StagedLogs NONE = new StagedLogs() {};

    /// Null unless a log is staged for the partition.
    default @Nullable LogDirectory directoryOf(TopicIdPartition partition) {
      return null;
    }

    /// Gives the partition's staged log, if there is one, its final folder name. As for a new log,
    /// the first flush makes that name durable.
    ///
    /// @return what is known of the partition's folder
    default LogOpenState adopt(TopicIdPartition partition) throws IOException {
      return LogOpenState.unknown(partition.topicId());
    }

    /// Corrects the checkpointed state of a folder that was adopted just now, or just before a
    /// crash.
    default LogOpenState openState(LogDirectory directory, Path folder, LogOpenState stored)
        throws IOException {
      return stored;
    }
  }

  /// Saved records that were committed, but that the partition's leader lacks.
  ///
  /// @param remote whether they come from remote storage
  record Conflict(TopicPartition partition, Path folder, long startOffset, boolean remote) {}

  default StagedLogs staging() {
    return StagedLogs.NONE;
  }

  /// Starts to keep the records that the log removes.
  default void watch(HostedLog hosted) {}

  /// Examines a `-stray` folder at startup.
  default void load(LogDirectory directory, Path folder) throws IOException {}

  /// Adds the `-stray` folder of a topic that disappeared while this broker was down.
  default void addMissed(
      LogDirectory directory, Path folder, TopicPartition partition, LogOpenState state)
      throws IOException {}

  /// Announces a new `-stray` folder of an existing topic that is no longer assigned to its
  /// directory, before [#addStray].
  ///
  /// @param highWatermark as last checkpointed, so later records may be committed too
  default void onUnassigned(
      Path folder, TopicPartition partition, LogOpenState state, long highWatermark) {}

  /// Adds any other `-stray` folder, which may be deleted together with its topic.
  default void addStray(LogDirectory directory, Path folder, TopicPartition partition) {}

  /// Writes what [#keepDeleted] needs into the folder of a log whose topic is deleted, unsynced.
  ///
  /// @return false if the log will not be kept
  default boolean prepareDeleted(HostedLog hosted, DeletionReason.TopicDeleted deletion)
      throws IOException {
    return false;
  }

  /// Takes the folder of that log once it is closed. The caller syncs the directory.
  ///
  /// @return false if the caller must delete it
  default boolean keepDeleted(HostedLog hosted) throws IOException {
    return false;
  }

  /// Takes the folder of a closed log that was reassigned, and may be a last copy.
  ///
  /// @return false if the caller must delete it
  default boolean keepReassigned(
      HostedLog hosted, ClosedLog log, DeletionReason.Reassigned reassignment) throws IOException {
    return false;
  }

  /// Keeps the records that a truncation to `offset` will remove. The caller does not hold the
  /// guard.
  ///
  /// @return null if the log is not usable now
  /// @throws IOException if the log must not be truncated
  default @Nullable Saved saveTail(OwnedLog source, long offset, TruncationReason reason)
      throws IOException {
    return Saved.TRASH_DISABLED;
  }

  /// The leader epoch of the partition's last recorded unclean election; -1 for none.
  default int uncleanEpoch(TopicIdPartition partition) {
    return -1;
  }

  /// The folders of a directory's items.
  default Map<Path, UnusedSpace.Entry> folders(LogDirectory directory) {
    return Map.of();
  }

  default long reclaimableBytes(LogDirectory directory) {
    return 0;
  }

  /// Evicts items until at least `usableBytes` are free.
  ///
  /// @return whether anything was deleted
  default boolean reclaim(LogDirectory directory, long usableBytes) throws IOException {
    return false;
  }

  default int recentEvictions() {
    return 0;
  }

  default List<Conflict> conflicts() {
    return List.of();
  }
}
