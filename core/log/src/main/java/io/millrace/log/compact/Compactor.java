package io.millrace.log.compact;

import io.millrace.log.hosted.LogDirectory;
import io.millrace.log.hosted.OwnedLog;
import io.millrace.log.segment.CorruptRange;
import io.millrace.runtime.DiskFile;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.Workers;
import io.millrace.runtime.World;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/// Compacts the logs of a node, with one [DirectoryCompactor] per directory. They share the memory
/// for keys and the read rate.
public final class Compactor {

  private final CompactorSettings settings;
  private final CompactionHost host;
  private final CompactorFigures figures = new CompactorFigures();
  private final AtomicBoolean keepMemberRecords = new AtomicBoolean();
  private final Map<LogDirectory, DirectoryCompactor> directories = new LinkedHashMap<>();

  public Compactor(
      World world,
      CompactorSettings settings,
      Map<LogDirectory, Workers> workers,
      CompactionHost host) {
    this.settings = settings;
    this.host = host;
    long guaranteedBytes =
        settings.memoryBytes() / (4L * DirectoryCompactor.LANES * workers.size());
    var shared =
        new DirectoryCompactor.Shared(
            world.clock(),
            settings,
            host,
            new KeyTables(settings.memoryBytes(), guaranteedBytes),
            figures,
            keepMemberRecords,
            new AtomicInteger());
    workers.forEach((directory, pool) ->
        directories.put(directory, new DirectoryCompactor(directory, pool, shared)));
  }

  public CompactorFigures figures() {
    return figures;
  }

  /// Needed while a broker runs Kafka or a release up to 0.5. Those may fail to load a group if
  /// they append its compacted member records to their own older ones. Any thread.
  public void keepMemberRecords(boolean keep) {
    keepMemberRecords.set(keep);
  }

  public void start(EventLoop loop) {
    if (settings.enabled()) {
      directories.values().forEach(directory -> directory.start(loop));
    }
  }

  public void stop() {
    directories.values().forEach(DirectoryCompactor::stop);
  }

  /// Repairs corruption in a compacted log with what another replica has for those offsets, where
  /// none has the very same bytes. Blocks.
  ///
  /// @param range all that is corrupt in its segment, and what lies between
  /// @param batches whole and sound, of that range, in order
  /// @return whether it is whole and durable now
  public boolean refill(OwnedLog target, CorruptRange range, DiskFile batches) throws IOException {
    return new SegmentRefill(target, range, host).run(batches);
  }

  /// How long the oldest due log of the directory has waited; 0 if none is due.
  public long backlogNanos(LogDirectory directory) {
    return Objects.requireNonNull(directories.get(directory)).backlogNanos();
  }

  public Map<LogDirectory, CompactionStatus> status() {
    Map<LogDirectory, CompactionStatus> all = new LinkedHashMap<>();
    directories.forEach((directory, compactor) -> all.put(directory, compactor.status()));
    return all;
  }

  /// Checkpoints the compactions that have ended since the last checkpoint. Blocks.
  public void storeProgress(LogDirectory directory) throws IOException {
    Objects.requireNonNull(directories.get(directory)).storeProgress();
  }
}
