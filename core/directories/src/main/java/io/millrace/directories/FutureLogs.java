package io.millrace.directories;

import io.millrace.log.LogEnvironment;
import io.millrace.log.LogOpenState;
import io.millrace.log.PartitionLog;
import io.millrace.log.config.LogConfig;
import io.millrace.log.hosted.HostedLog;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.runtime.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Copies of logs that are to replace them, each in a folder `topic-partition.uniqueId-future` of
/// another log directory, as in Kafka (KIP-113).
///
/// A copy is used by one worker at a time until it is promoted. What is on disk decides after a
/// kill:
///
/// ```
///  t-0 in A,            t-0.x-future in B     the copy goes on
///  t-0 in A,            t-0 in B              between the two renames: both hold the same, and the
///                                             one that the metadata does not name is set aside
///  t-0.y-delete in A,   t-0 in B              done; where the metadata names A still, it is told
/// ```
///
/// Methods block.
public final class FutureLogs {

  static final String SUFFIX = "-future";

  /// The longest name of a folder.
  static final int MAX_NAME = 255;

  private static final int UNIQUE_DIGITS = 32;

  private final Disk disk;
  private final LogDirectories owner;
  private final FolderRemoval removal;

  /// Guarded by itself.
  private final List<Found> found = new ArrayList<>();

  FutureLogs(Disk disk, LogDirectories owner, FolderRemoval removal) {
    this.disk = disk;
    this.owner = owner;
    this.removal = removal;
  }

  /// A copy that an earlier process began.
  ///
  /// @param partition as the folder names it, which may abbreviate a long topic name
  public record Found(TopicPartition partition, Uuid topicId, LogDirectory directory, Path folder) {

    /// The same copy with its partition's full name.
    public Found of(TopicPartition named) {
      return new Found(named, topicId, directory, folder);
    }
  }

  /// The partition that a folder is to become; null when its name is no such name.
  static @Nullable TopicPartition partitionOf(String name) {
    int end = name.length() - SUFFIX.length();
    int dot = end - UNIQUE_DIGITS - 1;
    return name.endsWith(SUFFIX) && dot > 0 && name.charAt(dot) == '.'
        ? DirectoryLoad.partitionOf(name.substring(0, dot))
        : null;
  }

  void found(Found copy) {
    synchronized (found) {
      found.add(copy);
    }
  }

  /// The copies that were found by [LogDirectories#load]; the caller answers for them.
  public List<Found> takeFound() {
    synchronized (found) {
      List<Found> all = List.copyOf(found);
      found.clear();
      return all;
    }
  }

  /// Whether a replica has moved away from the directory where the metadata has it, which has not
  /// heard of that yet.
  public boolean hasLeft(Uuid placed, TopicPartition partition) {
    LogDirectory directory = owner.directory(placed);
    return directory != null && !disk.exists(directory.path().resolve(partition.toString()));
  }

  /// Begins a copy.
  public HostedLog create(
      LogEnvironment environment,
      TopicPartition partition,
      Uuid topicId,
      LogDirectory directory,
      LogConfig config)
      throws IOException {
    owner.checkpoints(directory).clearFor(partition);
    String name = DirectoryLoad.markedName(partition, environment.world().entropy().uuid(), SUFFIX);
    Found folder = new Found(partition, topicId, directory, directory.path().resolve(name));
    return open(environment, folder, config);
  }

  /// Opens a copy that was found. All of it is walked and checked.
  public HostedLog open(LogEnvironment environment, Found copy, LogConfig config)
      throws IOException {
    PartitionLog log =
        PartitionLog.open(environment, copy.folder(), config, LogOpenState.unknown(copy.topicId()));
    // Its last sync may have failed.
    log.rewriteTail(Long.MAX_VALUE);
    return new HostedLog(copy.partition(), copy.topicId(), copy.directory(), log);
  }

  /// Nobody wants the copy any more.
  public void remove(HostedLog copy) throws IOException {
    copy.log().abandon();
    removal.removeFolder(copy.directory(), copy.log().dir(), copy.partition(), 0);
  }

  /// Nobody wants what was found.
  public void remove(Found copy) {
    removal.removeNow(copy.directory(), copy.folder());
  }

  /// What the partition does under its guard, with [Swap] as its last step.
  @FunctionalInterface
  public interface Promotion {
    void run(Swap swap) throws IOException;
  }

  /// Lets the copy take the log's place on disk and in the table of logs. The copy must hold all
  /// that the log holds.
  @FunctionalInterface
  public interface Swap {
    HostedLog run() throws IOException;
  }

  /// Lets a copy become the log, while nobody syncs or renames either. Does nothing when the log
  /// has left this node.
  ///
  /// Until this returns, a crash may bring the old log back. The caller acknowledges nothing that
  /// only the copy has.
  public void promote(HostedLog copy, Promotion promotion) throws IOException {
    LogEntry entry = owner.entry(copy.partition());
    if (entry == null) {
      return;
    }
    HostedLog old = entry.hosted;
    boolean[] swapped = new boolean[1];
    IOException failure = null;
    synchronized (entry.upkeep) {
      if (!entry.gone) {
        entry.moving = true;
        try {
          if (leavesJournal(entry)) {
            promotion.run(() -> {
              swap(entry, copy);
              swapped[0] = true;
              return copy;
            });
          }
        } finally {
          entry.moving = swapped[0];
        }
      }
      if (swapped[0]) {
        failure = remove(old, copy);
      }
    }
    if (failure != null) {
      owner.fail(old.directory(), failure);
    }
    if (swapped[0]) {
      owner.checkpoints(copy.directory()).write();
    }
    if (swapped[0] && failure == null) {
      forget(old);
    }
  }

  /// Afterwards the log has acknowledged nothing behind its recovery point, which stands still.
  private boolean leavesJournal(LogEntry entry) {
    try {
      return entry.journal.claimIds() == null || (FlushQueue.flush(entry, false) && !entry.gone);
    } catch (IOException e) {
      owner.fail(entry.hosted.directory(), e);
      return false;
    }
  }

  private void forget(HostedLog old) {
    try {
      owner.checkpoints(old.directory()).forget(old.partition()::equals);
    } catch (IOException e) {
      owner.fail(old.directory(), e);
    }
  }

  /// Syncs nothing: it is called under the partition's guard.
  private void swap(LogEntry entry, HostedLog copy) throws IOException {
    entry.hosted.log().removal().listener().beforeTruncation(0);
    Path home = copy.directory().path().resolve(copy.partition().toString());
    disk.rename(copy.log().dir(), home);
    copy.log().moved(home);
    entry.gone = true;
    owner.register(copy, entry.owner);
    entry.hosted.log().abandon();
  }

  /// The new folder's name is durable before the old one goes.
  ///
  /// @return why the old one is still there, null where it is not
  private @Nullable IOException remove(HostedLog old, HostedLog copy) throws IOException {
    disk.syncDirectory(copy.directory().path());
    PartitionLog log = old.log();
    try {
      removal.removeFolder(
          old.directory(), log.dir(), copy.partition(), log.config().fileDeleteDelayMs());
      return null;
    } catch (IOException e) {
      return e;
    }
  }
}
