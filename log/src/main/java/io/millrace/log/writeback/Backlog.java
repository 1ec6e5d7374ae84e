package io.millrace.log.writeback;

import io.millrace.runtime.Clock;
import io.millrace.runtime.DiskFile;
import io.millrace.runtime.Workers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The appends of one log directory that its device has not taken yet. One worker at a time hands
/// them over, the oldest first. A monitor, which a log enters once a piece.
///
/// | share of the limit | what happens |
/// |---|---|
/// | any | the worker starts every second, and goes on until nothing is left |
/// | a quarter | the worker starts at once |
/// | a half | the device gets several pieces at a time |
/// | three quarters | a [Brake] slows the busiest logs |
public final class Backlog {

  private static final Logger LOG = LoggerFactory.getLogger(Backlog.class);

  private static final int PIECE_BYTES = 1 << 20;
  private static final int LEAST_PIECES = 64;

  /// A disk behind a network needs several requests in flight for its full rate.
  private static final int BYTES_AT_A_TIME = 16 * PIECE_BYTES;

  private static final long LIMIT_NANOS = 1_000_000_000L;
  private static final long WARNING_NANOS = 60_000_000_000L;

  /// Holds no reference: the pages of a deleted segment need no device.
  private record Piece(DiskFile file, long start, long end, long addedNanos) {
    long bytes() {
      return end - start;
    }
  }

  private final Path directory;
  private final LongSupplier limit;
  private final Workers workers;
  private final Clock clock;
  private final ArrayDeque<Piece> pieces = new ArrayDeque<>();
  private long bytes;
  private long limitBytes = Long.MAX_VALUE;
  private boolean knowsLimit;
  private boolean working;
  private volatile int pieceBytes = PIECE_BYTES;
  private volatile @Nullable Brake brake;

  // The worker's.
  private long nextLimitNanos;
  private long nextWarningNanos;

  /// @param limit the directory's share of [io.millrace.runtime.Disk#dirtyLimit]; may block
  public Backlog(Path directory, LongSupplier limit, Workers workers, Clock clock) {
    this.directory = directory;
    this.limit = limit;
    this.workers = workers;
    this.clock = clock;
    this.nextLimitNanos = clock.nanos();
    this.nextWarningNanos = nextLimitNanos;
  }

  public synchronized long bytes() {
    return bytes;
  }

  /// Null while the device keeps up.
  @Nullable Brake brake() {
    return brake;
  }

  public boolean isBraking() {
    return brake != null;
  }

  int pieceBytes() {
    return pieceBytes;
  }

  long nanos() {
    return clock.nanos();
  }

  synchronized void add(DiskFile file, long start, long end) {
    pieces.add(new Piece(file, start, end, clock.nanos()));
    bytes += end - start;
    adjustBrake();
    if (bytes >= limitBytes / 4 || !knowsLimit) {
      startWorker();
    }
  }

  private void adjustBrake() {
    Piece oldest = pieces.peek();
    brake =
        oldest == null
            ? null
            : Brake.at((double) bytes / limitBytes, clock.nanos() - oldest.addedNanos());
  }

  /// To be called every second.
  public synchronized void startWorker() {
    if (!working && !pieces.isEmpty()) {
      working = true;
      workers.execute(this::takeTurn);
    }
  }

  /// Ends soon, since other jobs wait for the worker.
  private void takeTurn() {
    long now = clock.nanos();
    if (now - nextLimitNanos >= 0) {
      nextLimitNanos = now + LIMIT_NANOS;
      setLimit(limit.getAsLong());
    }
    if (isBraking() && now - nextWarningNanos >= 0) {
      nextWarningNanos = now + WARNING_NANOS;
      LOG.warn(
          "the disk of {} is {} MB behind: the busiest partitions take records more slowly",
          directory,
          bytes() / 1_000_000);
    }
    List<Piece> next = next();
    if (!next.isEmpty()) {
      handOver(next);
      workers.execute(this::takeTurn);
    }
  }

  private synchronized void setLimit(long now) {
    limitBytes = now;
    knowsLimit = true;
    pieceBytes = Math.clamp(now / LEAST_PIECES, 1, PIECE_BYTES);
    adjustBrake();
  }

  private void handOver(List<Piece> next) {
    try {
      for (Piece piece : next.subList(1, next.size())) {
        piece.file().beginWriteBack(piece.start(), piece.end());
      }
    } catch (IOException e) {
      LOG.debug("a write-back in {} has not begun", directory, e);
    }
    for (Piece piece : next) {
      try {
        piece.file().writeBack(piece.start(), piece.end());
      } catch (IOException e) {
        // Where records are lost, the file's next sync fails, and takes the directory offline.
        LOG.debug("a write-back in {} has failed", directory, e);
      }
      onHandedOver();
    }
  }

  /// With none, the worker ends.
  private synchronized List<Piece> next() {
    long room = bytes < limitBytes / 2 ? 0 : Math.min(BYTES_AT_A_TIME, limitBytes / 16);
    List<Piece> next = new ArrayList<>();
    for (Piece piece : pieces) {
      next.add(piece);
      room -= piece.bytes();
      if (room <= 0) {
        break;
      }
    }
    working = !next.isEmpty();
    return next;
  }

  private synchronized void onHandedOver() {
    bytes -= pieces.remove().bytes();
    adjustBrake();
  }
}
