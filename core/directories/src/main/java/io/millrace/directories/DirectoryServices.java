package io.millrace.directories;

import io.millrace.log.budget.DirectorySpace;
import io.millrace.log.budget.UnusedSpace;
import io.millrace.log.hosted.BacklogAges;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.log.journal.JournalFigures;
import io.millrace.log.writeback.Backlog;
import io.millrace.runtime.World;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The journal, checkpoints, write-back and periodic tasks of one log directory. Any thread.
public final class DirectoryServices {

  private static final Logger LOG =
      LoggerFactory.getLogger("io.millrace.log.directory.LogDirectories");

  private final World world;
  private final LogDirectories owner;
  private final LogDirectory directory;
  private final Backlog backlog;
  final DirectoryCheckpoints checkpoints;
  final FlushQueue flushes;
  final DirectoryDuties duties;
  final DirectoryJournal journal;

  DirectoryServices(
      World world,
      LogDirectoriesConfig config,
      LogDirectories owner,
      LogDirectory directory,
      FolderRemoval removal) {
    this.world = world;
    this.owner = owner;
    this.directory = directory;
    checkpoints = new DirectoryCheckpoints(world.disk(), owner, directory);
    int index = owner.directories().indexOf(directory);
    flushes =
        new FlushQueue(
            world.dedicatedWorkers("flush-" + index, FlushQueue.RUNNERS),
            world.clock(),
            new Flushes());
    duties = new DirectoryDuties(world, config, owner, directory, removal, flushes);
    journal = new DirectoryJournal(world, directory, config.journal().bytes(), owner, flushes);
    // The kernel has one limit for all devices.
    LongSupplier dirtyShare = () -> world.disk().dirtyLimit() / owner.directories().size();
    String thread = "write-back-" + index;
    backlog =
        new Backlog(
            directory.path(), dirtyShare, () -> world.backgroundLoop(thread), world.clock());
  }

  public DirectorySpace space() {
    return duties.space();
  }

  /// The bytes that the device has yet to write.
  public Backlog backlog() {
    return backlog;
  }

  public BacklogAges backlogAges() {
    return duties.backlogAges();
  }

  public JournalFigures journalFigures() {
    return journal.figures();
  }

  /// Makes all log start offsets durable. Blocks; the caller holds no log's guard.
  public void storeLogStarts() throws IOException {
    checkpoints.writeLogStarts();
  }

  /// The directory's files that belong to no open log; none if it hangs or cannot be read. Blocks.
  public List<UnusedSpace.Entry> unusedSpace() {
    var found = new AtomicReference<List<UnusedSpace.Entry>>(List.of());
    directory.runUnlessHanging(
        owner.workers(directory),
        () -> {
          try {
            found.set(
                new SpaceSurvey(world.disk(), owner, directory)
                    .run(owner.trash().folders(directory)));
          } catch (IOException e) {
            LOG.warn("{} cannot be listed: {}", directory.path(), e.getMessage());
          }
        });
    return Objects.requireNonNull(found.get());
  }

  private final class Flushes implements FlushQueue.Syncs {

    @Override
    public void flush(TopicPartition partition) {
      LogEntry entry = owner.entry(partition);
      if (entry != null) {
        try {
          FlushQueue.flush(entry, false);
        } catch (IOException e) {
          owner.fail(entry.hosted.directory(), e);
        }
      }
    }

    @Override
    public boolean canFlushTogether(int logs) {
      return FlushRound.canShareSync(world, directory, logs);
    }

    @Override
    public void flushTogether(List<TopicPartition> partitions, Runnable done) {
      List<LogEntry> logs =
          partitions.stream()
              .flatMap(partition -> Stream.ofNullable(owner.entry(partition)))
              .filter(entry -> entry.hosted.directory() == directory)
              .toList();
      var round = new FlushRound(world, owner, directory, logs, _ -> false, _ -> done.run());
      owner.workers(directory).execute(() -> round.run(FlushRound.files(logs.size())));
    }
  }
}
