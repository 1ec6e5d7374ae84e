package io.millrace.directories;

import io.millrace.log.compact.CompactionHost;
import io.millrace.log.hosted.HostedLog;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.log.hosted.LogOwner;
import io.millrace.log.hosted.OwnedLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;

/// What the compactor needs of [LogDirectories].
final class CompactionDuty implements CompactionHost {

  private final LogDirectories owner;
  private final FolderRemoval removal;
  private final Map<LogDirectory, Candidates> candidates = new ConcurrentHashMap<>();

  private record Candidates(Supplier<List<LogEntry>> changes, Set<LogEntry> logs) {}

  CompactionDuty(LogDirectories owner, FolderRemoval removal) {
    this.owner = owner;
    this.removal = removal;
  }

  @Override
  public List<OwnedLog> candidates(LogDirectory directory) {
    Candidates known =
        candidates.computeIfAbsent(
            directory,
            _ ->
                new Candidates(
                    owner.of(directory).duties.active().subscribe(),
                    new LinkedHashSet<>(owner.entriesIn(directory))));
    known.logs.addAll(known.changes.get());
    known.logs.removeIf(entry -> owner.entry(entry.hosted.partition()) != entry || isClean(entry));
    return known.logs.stream().map(LogEntry::target).filter(Objects::nonNull).toList();
  }

  /// Whether the log cannot become due without a change.
  private boolean isClean(LogEntry entry) {
    try {
      return entry.owner instanceof LogOwner guardian
          && guardian.test(log -> log.compactable().isClean());
    } catch (IOException e) {
      failed(entry.hosted.directory(), e);
      return false;
    }
  }

  @Override
  public void storeRecoveryPoint(HostedLog log, long offset) throws IOException {
    if (owner.checkpoints(log.directory()).recoveryPoint(log.partition()) < offset) {
      owner.checkpoints(log.directory()).write();
    }
  }

  @Override
  public void storeCompacted(LogDirectory directory) throws IOException {
    owner.checkpoints(directory).writeCompacted();
  }

  @Override
  public void removeLater(LogDirectory directory, List<Path> files, long delayMs) {
    removal.removeFiles(directory, files, delayMs);
  }

  @Override
  public void eraseJournal(LogDirectory directory) {
    owner.of(directory).journal.erase();
  }

  @Override
  public void suspect(TopicPartition partition, long offset) {
    owner.scrubber().suspect(partition, offset);
  }

  @Override
  public void failed(LogDirectory directory, IOException cause) {
    owner.fail(directory, cause);
  }
}
