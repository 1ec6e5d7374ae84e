package io.millrace.server;

import io.millrace.directories.LogDirectories;
import io.millrace.log.LogReports;
import io.millrace.log.PartitionLog;
import io.millrace.log.segment.CorruptRange;
import io.millrace.runtime.DiskFullException;
import io.millrace.runtime.ShortageException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes what logs report where operators look.
final class LoggedReports implements LogReports {

  private static final Logger LOG = LoggerFactory.getLogger(LoggedReports.class);

  private final LogDirectories directories;

  /// Directories that were found full. Guarded by itself.
  private final Set<Path> full = new TreeSet<>();

  LoggedReports(LogDirectories directories) {
    this.directories = directories;
  }

  @Override
  public void damaged(Path log, CorruptRange range) {
    LOG.error(
        "{} is damaged: {}. Nothing was removed; reads of this range and all appends are refused until"
            + " it is repaired from another replica, or deleted",
        log,
        range);
  }

  @Override
  public void lacking(Path log, long endOffset) {
    LOG.error(
        "{} ends at offset {}, but more had been synced: files were lost or truncated"
            + " by another program. This broker leaves the ISR and fetches the rest from"
            + " other replicas. If there are none, restore the folder from a backup while the"
            + " node is stopped",
        log,
        endOffset);
  }

  @Override
  public void incomplete(Path log, long baseOffset, long endOffset) {
    LOG.error(
        "{}: a file of the segment with offsets {} to {} is missing or was shortened. Reads that need it"
            + " fail until it is rebuilt or repaired from another replica",
        log,
        baseOffset,
        endOffset - 1);
  }

  @Override
  public void mended(Path log) {
    LOG.info("{} is repaired: no damaged ranges remain", log);
    directories.mended(log);
  }

  @Override
  public void rebuilt(Path file, String reason) {
    LOG.warn("{} was rebuilt: {}", file, reason);
  }

  @Override
  public void suspected(Path log, long offset) {
    directories.suspect(log, offset);
  }

  @Override
  public boolean wrongIndex(Path log, long segmentOffset) {
    return directories.rebuildIndex(log, segmentOffset);
  }

  @Override
  public void appendsPaused(Path log, ShortageException cause) {
    Path directory = log.resolveSibling(".").normalize();
    synchronized (full) {
      if (full.add(directory)) {
        if (cause instanceof DiskFullException) {
          LOG.error(
              "{} is full: producers get a retriable error, and consumers can still read."
                  + " Free some space, or shorten the retention of a topic",
              directory);
        } else {
          LOG.error("producers get a retriable error: {}", cause.getMessage());
        }
      }
    }
  }

  @Override
  public void appendsResumed(Path log) {
    Path directory = log.resolveSibling(".").normalize();
    synchronized (full) {
      if (full.remove(directory)) {
        LOG.info("{} accepts appends again", directory);
      }
    }
  }

  @Override
  public void recoveryPointLowered(PartitionLog log) throws IOException {
    directories.lowerRecoveryPoint(log);
  }
}
