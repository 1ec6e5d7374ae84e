package io.millrace.directories;

import io.millrace.log.hosted.HostedLog;
import io.millrace.log.hosted.LogOwner;
import io.millrace.log.hosted.OwnedLog;
import io.millrace.log.writeback.DeferredWrite;
import io.millrace.log.writeback.WriteBack;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A log of the [LogTable], and who guards it.
final class LogEntry {
  final HostedLog hosted;
  final DirectoryJournal journal;
  volatile @Nullable LogOwner owner;

  /// Held while files are synced or the folder is renamed; taken before the log's guard.
  final Object upkeep = new Object();

  /// Under [#upkeep]: the folder is no longer this log's.
  boolean gone;

  /// Under [#upkeep]: the last flush has begun, and no other may overtake it.
  boolean closing;

  /// A copy is taking the log's place: the journal takes nothing more of it.
  volatile boolean moving;

  /// A flush of this log alone holds [#upkeep].
  volatile boolean flushing;

  LogEntry(HostedLog hosted, DirectoryJournal journal) {
    this.journal = journal;
    this.hosted = hosted;
  }

  /// Runs a step under the log's guard. A log without an owner needs none: nobody uses it yet.
  void guarded(LogOwner.LogStep step) throws IOException {
    LogOwner guardian = owner;
    if (guardian == null) {
      step.run(hosted.log());
    } else {
      guardian.guarded(step);
    }
  }

  /// 0 without an owner.
  long highWatermark() {
    LogOwner current = owner;
    return current == null ? 0 : current.highWatermark();
  }

  /// Runs a [WriteBack], and returns its bytes. Blocks.
  long writeBack() throws IOException {
    return owner instanceof LogOwner guardian
            && guardian.compute(log -> log.flusher().prepareWriteBack())
                instanceof WriteBack prepared
        ? prepared.run()
        : 0;
  }

  /// Writes the producer snapshots that wait for a flush, without the guard or a sync. Blocks.
  void writeSnapshots() throws IOException {
    maintain(() -> {
      List<DeferredWrite> writes = new ArrayList<>();
      guarded(log -> writes.addAll(log.flusher().prepareSnapshots()));
      for (DeferredWrite write : writes) {
        write.run();
      }
      guarded(_ -> writes.forEach(DeferredWrite::complete));
    });
  }

  /// Runs a step while nobody else syncs or renames the files, unless the log is gone. Blocks.
  ///
  /// @return whether the log is still there
  boolean maintain(LogDirectories.DiskStep step) throws IOException {
    synchronized (upkeep) {
      try {
        if (!gone) {
          step.run();
        }
      } catch (IOException e) {
        // Where one thread plays all, as in the simulator, the lock lets a deletion in. Then files
        // are missing, and the disk is sound.
        if (!gone) {
          throw e;
        }
      }
      return !gone;
    }
  }

  static @Nullable OwnedLog target(@Nullable LogEntry entry) {
    if (entry == null) {
      return null;
    }
    LogOwner owner = entry.owner;
    return owner == null ? null : new OwnedLog(entry.hosted, owner);
  }
}
