package io.millrace.trash;

import io.millrace.log.LogView;
import io.millrace.log.Trashable;
import io.millrace.log.format.LogFiles;
import io.millrace.log.history.TruncationDriver.Saved;
import io.millrace.log.hosted.HostedLog;
import io.millrace.log.hosted.OwnedLog;
import io.millrace.log.segment.CorruptRange;
import io.millrace.runtime.DiskFullException;
import io.millrace.runtime.FileCopies;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.kafka.common.TopicIdPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The items with the committed records that truncations remove from one log. Methods block.
record SavedTails(Trash trash, HostedLog hosted, TopicIdPartition id) {
  private static final Logger LOG = LoggerFactory.getLogger("io.millrace.log.trash.LogTrash");

  /// Makes the records from `offset` on durable in an item. Called without the log's guard.
  ///
  /// @return null if the log is not usable
  @Nullable Saved save(OwnedLog source, long offset, TrashCause cause) throws IOException {
    @Nullable TrashItem[] saved = new TrashItem[1];
    @Nullable CorruptRange[] corrupt = new CorruptRange[1];
    try {
      boolean usable =
          source.guardedForTrash(segments -> {
            corrupt[0] = cause == TrashCause.CORRUPTION ? segments.view().firstDamage() : null;
            saved[0] =
                link(
                    segments,
                    corrupt[0] == null ? offset : Math.max(offset, corrupt[0].nextOffset()),
                    cause);
          });
      if (saved[0] instanceof TrashItem item) {
        if (corrupt[0] instanceof CorruptRange range) {
          beginAfter(range, item);
        }
        onSaved(item);
      }
      return usable ? Saved.TRASH : null;
    } catch (DiskFullException e) {
      if (cause.isPinned()) {
        throw e;
      }
      trash.onEvicted(hosted.directory(), hosted.partition());
      return Saved.NO_SPACE;
    }
  }

  /// @return null if there are no local records from this offset on
  private @Nullable TrashItem link(Trashable segments, long offset, TrashCause cause)
      throws IOException {
    LogView log = segments.view();
    long start = Math.max(offset, log.localStartOffset());
    long end = log.logEndOffset();
    if (start >= end) {
      return null;
    }
    TrashItem item = findOrCreate(log, cause);
    item.update(note -> {
      segments.linkInto(item.folder(), start, end);
      return note.with(
          note.extent().withRange(Math.min(start, note.extent().start()), note.extent().end()),
          TrashNote.CLOSED);
    });
    return item;
  }

  /// A truncation may take several rounds, or be repeated.
  private TrashItem findOrCreate(LogView log, TrashCause cause) throws IOException {
    for (TrashItem item :
        trash.existing(note ->
            note.cause() == cause
                && note.partition().equals(id)
                && note.extent().includesEndOf(log))) {
      if (item.directory() == hosted.directory()) {
        return item;
      }
    }
    LogExtent empty = LogExtent.of(log, log.logEndOffset(), log.logEndOffset());
    return trash.create(
        hosted.directory(),
        TrashNote.of(id, cause, log.nowMs(), trash.definition(id.topicId()), empty, false));
  }

  /// Replaces the item's link to a corrupt segment with a copy of the batches after the range.
  private void beginAfter(CorruptRange range, TrashItem item) throws IOException {
    try (var _ = item.lock()) {
      Path linked = LogFiles.file(item.folder(), range.segmentOffset(), LogFiles.LOG);
      Path rest = LogFiles.file(item.folder(), range.nextOffset(), LogFiles.LOG);
      if (linked.equals(rest) || !trash.disk.exists(linked)) {
        return;
      }
      if (!trash.disk.exists(rest)) {
        FileCopies.replace(trash.disk, linked, range.endPosition(), rest);
      }
      for (String suffix : LogFiles.SEGMENT) {
        trash.disk.delete(LogFiles.file(item.folder(), range.segmentOffset(), suffix));
      }
    }
  }

  private void onSaved(TrashItem item) throws IOException {
    item.sync();
    if (item.note().cause() == TrashCause.CONFLICT) {
      long offset = item.note().extent().start();
      LOG.error(
          "{}: the leader lacks committed records from offset {} on. They are saved in {}",
          hosted.partition(),
          offset,
          item.folder());
    }
  }

  /// Evicts the items that are not pinned, so that a truncation need not copy their segments.
  ///
  /// @return whether there were any
  boolean release() throws IOException {
    boolean released = false;
    for (TrashItem item :
        trash.itemsOf(
            id.topicId(),
            note ->
                note.partition().equals(id)
                    && (note.cause() == TrashCause.CORRUPTION
                        || note.cause() == TrashCause.UNCLEAN_ELECTION))) {
      released |= item.directory() == hosted.directory() && trash.removal.evictUnlessBusy(item);
    }
    return released;
  }
}
