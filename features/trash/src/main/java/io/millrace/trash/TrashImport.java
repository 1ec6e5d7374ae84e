package io.millrace.trash;

import io.millrace.log.LogOpenState;
import io.millrace.log.PartitionLog;
import io.millrace.log.append.AppendOutcome;
import io.millrace.log.format.BatchScanner;
import io.millrace.log.format.DamagedBatchException;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.log.shutdown.LastStop;
import io.millrace.runtime.DiskFile;
import io.millrace.runtime.Invariant;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.TreeMap;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Writes batches from remote storage into a [TrashCause#REMOTE_CONFLICT] item, which is not listed
/// before it is complete. Used by one thread. Methods block.
public final class TrashImport {

  private static final String SOURCE = "source-";

  private final Trash trash;
  private final LogDirectory directory;
  private final TopicIdPartition partition;
  private final String sourceFile;
  private @Nullable TrashItem item;
  private @Nullable PartitionLog log;

  TrashImport(Trash trash, LogDirectory directory, TopicIdPartition partition, Uuid source) {
    this.trash = trash;
    this.directory = directory;
    this.partition = partition;
    this.sourceFile = SOURCE + source;
  }

  /// Before an operator's command removes the item. If it was imported, no other broker imports it
  /// again.
  public static void resolve(Trash trash, TrashItem item) throws IOException {
    if (item.note().cause() == TrashCause.REMOTE_CONFLICT
        && trash.remote() instanceof RemoteTrash remote) {
      trash.disk.list(item.folder()).stream()
          .filter(name -> name.startsWith(SOURCE))
          .forEach(name ->
              remote.onResolved(
                  item.note().partition(), Uuid.fromString(name.substring(SOURCE.length()))));
    }
  }

  /// @return false if this broker has the records already
  public boolean begin(long startOffset) throws IOException {
    for (TrashItem earlier :
        trash.itemsOf(partition.topicId(), it -> it.partition().equals(partition))) {
      if (trash.disk.exists(earlier.folder().resolve(sourceFile))) {
        if (earlier.note().cause() != TrashCause.STAGED) {
          TrashItem.syncFolder(trash.disk, earlier.folder());
          return false;
        }
        trash.purge(earlier);
      }
    }
    item =
        trash.create(
            directory, note(TrashCause.STAGED, new LogExtent(0, 0, 0, 0, new TreeMap<>())));
    trash.disk.overwrite(item.folder().resolve(sourceFile), new byte[0]);
    log =
        trash.open(
            item.folder(),
            false,
            new LogOpenState(startOffset, 0, LastStop.UNKNOWN, partition.topicId()));
    return true;
  }

  /// The item is never evicted, so it must leave room for the logs.
  public long availableBytes() throws IOException {
    return trash.disk.usableBytes(directory.path()) - trash.host.space(directory).lowBytes();
  }

  /// Appends the file's batches that follow the earlier ones and begin below `endOffset`.
  public void append(DiskFile file, long endOffset) throws IOException {
    PartitionLog target = Invariant.present(log, "an import that has begun");
    var batches = BatchScanner.verifying(file, 0, file.size());
    while (batches.nextIntact()) {
      if (batches.lastOffset() >= target.logEndOffset() && batches.baseOffset() < endOffset) {
        append(target, file.path(), batches);
      }
    }
  }

  private static void append(PartitionLog target, Path source, BatchScanner batches)
      throws IOException {
    ByteBuffer batch = batches.whole().slice(batches.at(), batches.size());
    AppendOutcome outcome =
        target.isSpannedBy(batch, 0, batch.limit())
            ? target.beginWithin(batch, Integer.MAX_VALUE)
            : target.appendAsFollower(batch, 0, batch.limit(), Integer.MAX_VALUE);
    switch (outcome) {
      case AppendOutcome.Appended _, AppendOutcome.Duplicate _ -> {}
      case AppendOutcome.Failed failed -> throw failed.cause();
      case AppendOutcome.Refused refused -> {
        var cause = new IOException(refused.message());
        throw refused.error() == Errors.KAFKA_STORAGE_ERROR
            ? cause
            : new DamagedBatchException(source, batches.position(), cause);
      }
    }
  }

  /// Makes the item durable, and lists it.
  ///
  /// @return its folder
  public Path commit() throws IOException {
    PartitionLog complete = Invariant.present(log, "an import that has begun");
    TrashItem target = Invariant.present(item, "an import that has begun");
    complete.close();
    TrashItem.syncFolder(trash.disk, target.folder());
    trash.disk.syncDirectory(directory.path());
    LogExtent extent = LogExtent.of(complete, complete.logStartOffset(), complete.logEndOffset());
    target.update(_ -> note(TrashCause.REMOTE_CONFLICT, extent));
    TrashItem.syncFolder(trash.disk, target.folder());
    return target.folder();
  }

  /// Deletes the item after a failure.
  public void abort() throws IOException {
    if (log != null) {
      log.abandon();
    }
    if (item != null) {
      trash.purge(item);
    }
  }

  private TrashNote note(TrashCause cause, LogExtent extent) {
    return TrashNote.of(
        partition,
        cause,
        trash.world.clock().wallMs(),
        trash.definition(partition.topicId()),
        extent,
        false);
  }
}
