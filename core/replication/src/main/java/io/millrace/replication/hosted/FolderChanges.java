package io.millrace.replication.hosted;

import io.millrace.log.hosted.HostedLog;
import io.millrace.log.hosted.Impairment;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.runtime.DiskStalledException;
import io.millrace.runtime.WorkerShare;
import io.millrace.runtime.Workers;
import io.millrace.runtime.World;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Creates and deletes logs on one thread per directory. The metadata loop waits for each change
/// unless the directory stalls; the change then completes in the background. On the metadata loop.
public final class FolderChanges {
  private final World world;
  private final Map<LogDirectory, Workers> threads = new LinkedHashMap<>();

  /// The number of unfinished changes of each partition.
  private final Map<TopicPartition, Integer> pending = new ConcurrentHashMap<>();

  private final Map<TopicPartition, HostedLog> kept = new ConcurrentHashMap<>();

  public FolderChanges(World world) {
    this.world = world;
  }

  @FunctionalInterface
  public interface Creation {
    HostedLog run() throws IOException;
  }

  /// Whether the partition's log must not be used yet.
  public boolean isPending(TopicPartition partition) {
    return pending.containsKey(partition);
  }

  /// @param undo runs after a creation that was too late: its replica may be gone by then
  /// @throws DiskStalledException if the creation must be repeated later
  public HostedLog create(
      LogDirectory directory, TopicPartition partition, Creation creation, Runnable undo)
      throws IOException {
    if (directory.has(Impairment.STALLED)) {
      throw new DiskStalledException(directory.path());
    }
    var created = new CompletableFuture<HostedLog>();
    Runnable change =
        () -> {
          try {
            created.complete(creation.run());
          } catch (IOException e) {
            created.completeExceptionally(e);
          }
        };
    if (!run(directory, List.of(partition), change)) {
      thread(directory)
          .execute(
              counted(
                  List.of(partition),
                  () -> {
                    if (created.state() == Future.State.SUCCESS) {
                      undoOrKeep(created.resultNow(), undo);
                    }
                  }));
      throw new DiskStalledException(directory.path());
    }
    if (created.isCompletedExceptionally()) {
      throw (IOException) created.exceptionNow();
    }
    return created.resultNow();
  }

  /// @return false if the change continues in the background
  public boolean run(LogDirectory directory, List<TopicPartition> partitions, Runnable change) {
    return directory
        .monitor()
        .runOrDetach(
            thread(directory),
            counted(partitions, change),
            () -> directory.has(Impairment.STALLED));
  }

  private Runnable counted(List<TopicPartition> partitions, Runnable change) {
    partitions.forEach(partition -> pending.merge(partition, 1, Integer::sum));
    return () -> {
      change.run();
      for (TopicPartition partition : partitions) {
        pending.computeIfPresent(partition, (_, count) -> count == 1 ? null : count - 1);
      }
    };
  }

  private Workers thread(LogDirectory directory) {
    return threads.computeIfAbsent(
        directory, _ -> new WorkerShare(world.dedicatedWorkers("folders", 1), 1));
  }

  private void undoOrKeep(HostedLog late, Runnable undo) {
    if (late.log().logEndOffset() == 0) {
      undo.run();
    } else {
      kept.put(late.partition(), late);
    }
  }

  /// Returns, once, a late log that was not undone because it has records.
  public @Nullable HostedLog takeKept(TopicPartition partition) {
    return kept.remove(partition);
  }
}
