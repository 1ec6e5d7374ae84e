package io.millrace.metadata.raft;

import io.millrace.runtime.Disk;
import io.millrace.runtime.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A file of zeros beside the metadata log, which keeps the node manageable after another program
/// has filled the volume. It is released in three parts:
///
/// 1. 1 MiB as soon as the volume is full, for checkpoints, trims and a restart.
/// 2. 1 MiB in small steps, each for a write that has failed. A program that is still writing takes
///    only the rest of a step.
/// 3. The last 2 MiB. Records drained from the Raft client's accumulator must be written, or the
///    controller and the log disagree, so Raft then pauses until there is space.
///
/// Owned by the loop `raft`.
final class SpaceReserve {

  static final String NAME = ".millrace_reserve";
  static final int BYTES = 4 << 20;
  private static final int ON_DEMAND_BYTES = 3 << 20;
  private static final int LAST_BYTES = 2 << 20;
  private static final int STEP_BYTES = 32 << 10;

  /// Free bytes from which on the reserve is filled and raft goes on.
  static final long ENOUGH_BYTES = 2L * BYTES;

  private static final Logger LOG = LoggerFactory.getLogger(SpaceReserve.class);

  private final Disk disk;
  private final Path file;
  private boolean spent;
  private boolean warned;

  SpaceReserve(Disk disk, Path directory) {
    this.disk = disk;
    this.file = directory.resolve(NAME);
  }

  /// Restores the file if there is space, and releases its first part if there is none. Blocks.
  void maintain() {
    try {
      releaseIfFull();
      if (size() < BYTES && disk.usableBytes(file.resolveSibling(".")) >= ENOUGH_BYTES) {
        write();
      }
    } catch (IOException e) {
      if (!warned) {
        warned = true;
        LOG.warn("{} cannot be created: a full disk will stop this node", file, e);
      }
    }
  }

  void releaseIfFull() throws IOException {
    if (disk.usableBytes(file.resolveSibling(".")) < STEP_BYTES && size() > ON_DEMAND_BYTES) {
      truncate(ON_DEMAND_BYTES);
      LOG.warn("{} is full. The metadata log is using its reserve", file.getParent());
    }
  }

  private long size() throws IOException {
    return disk.exists(file) ? disk.size(file) : 0;
  }

  private void truncate(long bytes) throws IOException {
    DiskFile open = disk.open(file);
    try {
      open.truncate(bytes);
      // A journaling file system reuses the blocks only after a commit.
      open.sync();
    } finally {
      open.release();
    }
  }

  private void write() throws IOException {
    DiskFile open = disk.open(file);
    try {
      open.write(ByteBuffer.allocate(BYTES), 0);
    } finally {
      open.release();
    }
  }

  /// Releases the next step, after a failed write.
  ///
  /// @return whether there was any
  boolean spend() throws IOException {
    if (!disk.exists(file)) {
      return false;
    }
    if (size() > LAST_BYTES) {
      truncate(size() - STEP_BYTES);
      return true;
    }
    disk.delete(file);
    spent = true;
    LOG.error(
        "{} is full. The metadata log has used its reserve: metadata changes are"
            + " blocked until {} bytes are free",
        file.getParent(),
        ENOUGH_BYTES);
    return true;
  }

  /// Whether nothing must be appended now. Fills the reserve as soon as there is room.
  boolean isSpent() throws IOException {
    if (spent && disk.usableBytes(file.resolveSibling(".")) >= ENOUGH_BYTES) {
      maintain();
      spent = false;
      LOG.info("{} has free space again", file.getParent());
    }
    return spent;
  }
}
