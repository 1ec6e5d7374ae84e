package io.millrace.benchmark.floor;

import io.millrace.runtime.Disk;
import io.millrace.runtime.DiskFile;
import io.millrace.runtime.Volume;
import io.millrace.runtime.real.file.NioDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Flushes a node's files on its own thread, on the schedule of Millrace's background flush and
/// through the same [Disk]: whole MiB are written back every second, and each written file is
/// synced once in ten seconds, or with its volume if there are many.
///
/// `-Dfloor.flush=false` disables it, which shows the latency that flushing causes.
final class Flusher {
  private static final int SLOTS = 10;
  private static final int SLOT_MS = 1_000;
  private static final int FILES_PER_LOG = 3;
  private static final long WRITE_BACK_BYTES = 1 << 20;
  private static final long MAX_UNSYNCED_BYTES = 128 << 20;

  private final Disk disk = new NioDisk();
  private final Path directory;
  private final List<Log> logs = new ArrayList<>();
  private boolean syncsVolume;

  private static final class Log {
    final Replica replica;
    final DiskFile file;
    long writtenBack;
    long synced;
    boolean isWrittenInRound;

    Log(Replica replica, DiskFile file) {
      this.replica = replica;
      this.file = file;
    }
  }

  Flusher(Path directory) {
    this.directory = directory;
  }

  synchronized void add(Replica replica, Path path) throws IOException {
    logs.add(new Log(replica, disk.open(path)));
  }

  synchronized void delete(List<Replica> replicas) throws IOException {
    for (Log log : List.copyOf(logs)) {
      if (replicas.contains(log.replica)) {
        logs.remove(log);
        log.replica.close();
        Files.delete(log.file.path());
        log.file.release();
      }
    }
  }

  /// Does not return.
  void run() throws IOException, InterruptedException {
    boolean isEnabled = Boolean.parseBoolean(System.getProperty("floor.flush", "true"));
    for (int slot = 0; ; slot = (slot + 1) % SLOTS) {
      Thread.sleep(SLOT_MS);
      if (isEnabled) {
        flush(slot);
      }
    }
  }

  private synchronized void flush(int slot) throws IOException {
    for (Log log : logs) {
      long size = log.replica.size();
      long end = size - size % WRITE_BACK_BYTES;
      if (end > log.writtenBack) {
        log.file.writeBack(log.writtenBack, end);
        log.writtenBack = end;
      }
      log.isWrittenInRound |= size > log.synced;
      boolean isDue = !syncsVolume && log.replica.index() % SLOTS == slot;
      if (size - log.synced > (isDue ? 0 : MAX_UNSYNCED_BYTES)) {
        log.file.sync();
        log.synced = size;
      }
    }
    if (slot == SLOTS - 1) {
      endRound();
    }
  }

  private void endRound() throws IOException {
    List<Log> written = logs.stream().filter(log -> log.isWrittenInRound).toList();
    written.forEach(log -> log.isWrittenInRound = false);
    Volume volume =
        disk.volumeToSync(directory, FILES_PER_LOG * Math.ceilDiv(written.size(), SLOTS));
    syncsVolume = volume != null;
    if (volume != null) {
      written.forEach(log -> log.synced = log.replica.size());
      if (!volume.sync()) {
        throw new IOException("cannot sync the volume of " + directory);
      }
    }
  }
}
