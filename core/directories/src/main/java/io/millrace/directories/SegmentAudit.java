package io.millrace.directories;

import io.millrace.directories.scrub.Scrubber;
import io.millrace.log.PartitionLog;
import io.millrace.log.SegmentReindex;
import io.millrace.log.hosted.LogOwner;
import io.millrace.log.hosted.OwnedLog;
import io.millrace.log.segment.CorruptRange;
import io.millrace.log.segment.SegmentSizes;
import io.millrace.runtime.Disk;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One log's turn in the periodic search for lost files ([io.millrace.log.SegmentInventory]).
/// Requests the repair of gaps, and reindexes the segments that are repaired.
final class SegmentAudit {

  /// Shorter than the time after which an idle file is closed, so that an unlinked one can be
  /// saved.
  static final long INTERVAL_MS = 5_000;

  private final OwnedLog target;
  private List<SegmentSizes> expected = List.of();
  private boolean incomplete;
  private List<CorruptRange> gaps = List.of();
  private @Nullable SegmentReindex reindex;

  private SegmentAudit(OwnedLog target) {
    this.target = target;
  }

  /// Blocks.
  static void run(Disk disk, LogEntry entry, Scrubber scrubber) throws IOException {
    LogOwner owner = entry.owner;
    if (owner != null) {
      SegmentAudit audit = new SegmentAudit(new OwnedLog(entry.hosted, owner));
      audit.checkFiles(disk);
      audit.gaps.forEach(gap -> scrubber.report(entry.hosted.partition(), gap));
      if (audit.incomplete) {
        entry.maintain(audit::reindexAll);
      }
    }
  }

  /// Reads the sizes without the guard, so that no request waits for those calls.
  private void checkFiles(Disk disk) throws IOException {
    target.guarded(log -> {
      log.head().removeObsoleteMarker();
      expected = log.inventory().beginAudit();
      check(log);
    });
    for (SegmentSizes sizes : expected) {
      if (isSuspect(disk, sizes)) {
        target.guarded(log -> {
          log.inventory().audit(sizes.baseOffset());
          check(log);
        });
      }
    }
  }

  private static boolean isSuspect(Disk disk, SegmentSizes sizes) {
    try {
      return !sizes.areOn(disk);
    } catch (IOException _) {
      return true; // The log may just have deleted the file. A disk error recurs under the guard.
    }
  }

  private void check(PartitionLog log) {
    // Searches, repairs and retention open files without marking the log.
    if (!log.isIdle()) {
      log.usage().markActive();
    }
    incomplete = !log.inventory().isComplete();
    if (incomplete) {
      gaps = log.corruption();
    }
  }

  private void reindexAll() throws IOException {
    target.guarded(log -> reindex = log.inventory().beginReindex());
    while (reindex instanceof SegmentReindex current) {
      reindex = null;
      current.build();
      target.guarded(log -> reindex = current.finish() ? log.inventory().beginReindex() : null);
    }
  }
}
