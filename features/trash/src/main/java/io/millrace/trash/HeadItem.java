package io.millrace.trash;

import io.millrace.log.LogView;
import io.millrace.log.Trashable;
import io.millrace.log.hosted.HostedLog;
import io.millrace.runtime.DiskFullException;
import java.io.IOException;
import java.util.List;
import org.apache.kafka.common.TopicIdPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The item that receives the records which a trim or a changed policy removes from one log. Used
/// under the log's guard. Methods that throw [IOException] block.
///
/// The item is only a note at first. Segments are linked into it just before they leave the log, so
/// the item and the log together are the log as it was:
///
/// ```
///  item's start      item's end      log start offset       log end offset
///       | in the folder  |           still in the log             |
/// ```
///
/// The states:
///
/// ```
///  Unknown  --first use, no known gaps--------------------------------> Idle
///  Unknown  --first use, the GapMarker shows gaps---------------------> Lacking
///  Reloaded --first use: the note counts the gaps that it has missed--> Open
///  Idle     --a removal creates an item-------------------------------> Open
///  Idle     --a gap, and no item keeps its records--------------------> Lacking
///  Lacking  --a removal creates an item, whose note counts the gaps---> Open
///  Open     --restored, purged, expired or erased---------------------> Idle
///  Open     --evicted, or the log no longer continues it--------------> Lacking; Idle without gaps
/// ```
///
/// Other threads remove items without the guard, so [#open] takes the edges that leave `Open`.
final class HeadItem {
  private static final Logger LOG = LoggerFactory.getLogger("io.millrace.log.trash.HeadItem");

  private sealed interface State {}

  /// The log was opened without an item. Its [GapMarker] is not read yet.
  private record Unknown() implements State {}

  /// The log was opened with an item. Its [GapMarker] is not read yet.
  private record Reloaded(TrashItem item) implements State {}

  private record Idle() implements State {}

  /// No item has the records of the log's gaps, so the next one is incomplete.
  ///
  /// @param offsets an upper bound of the missing records
  private record Lacking(long offsets) implements State {}

  private record Open(TrashItem item) implements State {}

  private final Trash trash;
  private final HostedLog hosted;
  private final Trashable segments;
  private final LogView log;
  private final TopicIdPartition id;
  private final long compactedAtLoad;
  private final GapMarker gaps;
  private State state;

  /// The item of the last update, if the log syncs before it acknowledges.
  private volatile @Nullable TrashItem toSync;

  HeadItem(Trash trash, HostedLog hosted, TopicIdPartition id) {
    this.trash = trash;
    this.hosted = hosted;
    this.segments = hosted.trashable();
    this.log = segments.view();
    this.id = id;
    this.compactedAtLoad = segments.compactedBelow();
    this.gaps = new GapMarker(trash, log);
    this.state =
        all().stream()
            .filter(it -> it.note().keepBelow() != TrashNote.CLOSED)
            .filter(it -> it.directory() == hosted.directory())
            .<State>map(Reloaded::new)
            .findFirst()
            .orElseGet(Unknown::new);
  }

  private void moveTo(State next, String reason) {
    LOG.debug("{}: {} -> {}: {}", hosted.partition(), state, next, reason);
    state = next;
  }

  /// The partition's head items, also closed ones and those of other directories.
  List<TrashItem> all() {
    return trash.itemsOf(
        id.topicId(), note -> note.cause().isHead() && note.partition().equals(id));
  }

  /// Does not use the disk.
  boolean mayBeOpen() {
    return state instanceof Open || state instanceof Reloaded;
  }

  /// The item that the log continues; null if there is none.
  @Nullable TrashItem open() throws IOException {
    if (state instanceof Reloaded(TrashItem item)) {
      gaps.load(segments.notesAtLoad());
      moveTo(new Open(item), "loaded");
      if (isContinued(item) && item.note().skippedOffsets() == 0 && gapsAfter(item) > 0) {
        onGapsMissed(item);
      }
    }
    if (state instanceof Open(TrashItem item) && !isContinued(item)) {
      close(item);
    }
    return state instanceof Open(TrashItem item) ? item : null;
  }

  private boolean isContinued(TrashItem item) {
    return !isDiscarded(item) && segments.isBoundary(item.note().extent().end());
  }

  private boolean isDiscarded(TrashItem item) {
    return item.isRemoved() || trash.isErased(item.note());
  }

  /// Positive if the log has gaps beyond the segments that the item has linked.
  private long gapsAfter(TrashItem item) {
    LogExtent extent = item.note().extent();
    return gaps.below() - Math.max(extent.start(), extent.end());
  }

  /// A power failure has undone an update or the eviction of the item, but not the compaction.
  private void onGapsMissed(TrashItem item) throws IOException {
    long offsets = gapsAfter(item);
    update(item, note -> note.plusSkippedOffsets(offsets));
  }

  private void close(TrashItem item) throws IOException {
    update(item, note -> note.with(note.extent(), TrashNote.CLOSED));
    TrashNote note = item.note();
    if (item.isEvicted()) {
      // Earlier releases wrote no marker.
      if (note.skippedOffsets() > 0) {
        gaps.assume(log.logEndOffset());
      } else if (note.cause() == TrashCause.COMPACTION) {
        gaps.assume(note.extent().committed());
      }
      onOriginalsLost(note.extent().start(), "evicted");
    } else if (!isDiscarded(item) && gapsAfter(item) > 0) {
      onOriginalsLost(note.extent().start(), "closed before a gap");
    } else {
      gaps.clear();
      moveTo(new Idle(), "closed");
    }
  }

  /// No item has the records of the gaps from this offset on.
  private void onOriginalsLost(long start, String reason) {
    long offsets = Math.max(lackingOffsets(), gaps.below() - start);
    moveTo(offsets > 0 ? new Lacking(offsets) : new Idle(), reason);
  }

  private long lackingOffsets() {
    return state instanceof Lacking(long offsets) ? offsets : 0;
  }

  /// As [#open], and also leaves `Unknown`. That depends on the settings at the first removal.
  private @Nullable TrashItem resolve(long start) throws IOException {
    if (state instanceof Unknown) {
      gaps.load(segments.notesAtLoad());
      // Earlier releases wrote no marker, but the cleaner's checkpoint shows a first compaction.
      if (trash.rules().policy(id.topicId()) instanceof TopicPolicy policy
          && log.config().compact()
          && !policy.established().compact()) {
        gaps.assume(compactedAtLoad);
      }
      onOriginalsLost(start, "loaded");
    }
    return open();
  }

  /// The records of `before` below `offset` belong to the trash from now on.
  void onRemoval(TrashCause cause, LogExtent before, long offset) throws IOException {
    TrashItem item = resolve(before.start());
    if (item == null) {
      item = create(cause, before.withRange(before.start(), offset));
    }
    if (item != null) {
      long keepBelow =
          log.producers().transactionalEnd() > before.start() ? endOfMarkers(offset) : offset;
      update(
          item,
          note ->
              note.with(
                      note.extent().withEpochs(before.epochs()),
                      Math.max(keepBelow, note.keepBelow()))
                  .withRemoval(offset, log.nowMs(), trash.rules().retentionMs()));
    }
  }

  /// The markers of the transactions below an offset may lie anywhere in the log, or follow later.
  private long endOfMarkers(long offset) {
    // The log reports an earlier transaction at its start offset.
    long unstable = log.producers().firstUnstableOffset();
    return unstable >= 0 && unstable <= Math.max(offset, log.logStartOffset())
        ? TrashNote.AWAITS_MARKERS
        : log.logEndOffset();
  }

  /// @return null if the disk is full
  private @Nullable TrashItem create(TrashCause cause, LogExtent removed) throws IOException {
    var topic =
        trash.rules().policy(id.topicId()) instanceof TopicPolicy policy
            ? policy.formerDefinition()
            : TopicPolicy.Definition.UNKNOWN;
    LogExtent extent = removed.continuedBy(log, log.firstSegmentOffset());
    TrashNote note =
        TrashNote.of(id, cause, log.nowMs(), topic, extent, false)
            .plusSkippedOffsets(extent.start() < gaps.below() ? lackingOffsets() : 0);
    try {
      TrashItem item = trash.create(hosted.directory(), note);
      moveTo(new Open(item), cause.name());
      return item;
    } catch (DiskFullException _) {
      trash.onEvicted(hosted.directory(), hosted.partition());
      return null;
    }
  }

  /// Routine retention drops leader epochs that the item needs.
  void onRoutineRemoval(LogExtent before) throws IOException {
    if (open() instanceof TrashItem item) {
      update(item, note -> note.with(note.extent().withEpochs(before.epochs()), note.keepBelow()));
    }
  }

  /// Compaction removes records below this offset that the established settings keep.
  void onCompaction(long endOffset) throws IOException {
    TrashItem item = resolve(log.logStartOffset());
    gaps.record(endOffset);
    if (item == null) {
      onOriginalsLost(log.logStartOffset(), "compacted without an item");
    }
  }

  /// The leader has compacted so many records below this offset before this replica fetched them.
  void onOffsetsSkipped(long count, long endOffset) throws IOException {
    TrashItem item = resolve(log.logStartOffset());
    gaps.record(endOffset);
    if (item == null) {
      moveTo(new Lacking(lackingOffsets() + count), "fetched compacted records");
    } else if (item.note().extent().start() < endOffset) {
      update(item, note -> note.plusSkippedOffsets(count));
    }
  }

  /// The segments below this offset are about to be deleted.
  void beforeDeletion(long endOffset) throws IOException {
    if (!(open() instanceof TrashItem item)) {
      return;
    }
    if (!log.config().tier().enabled() || item.hasSegments()) {
      keepIfNeeded(item, endOffset);
    } else if (log.firstSegmentOffset() < log.logStartOffset()) {
      keep(item, endOffset);
    } else {
      // Local retention: the store has these segments, and keeps them for the item.
      update(item, note -> note.with(note.extent().continuedBy(log, endOffset), note.keepBelow()));
    }
    TrashInvariants.checkCovered(item, endOffset);
  }

  /// The segments below this offset are about to be replaced.
  void beforeRewrite(long endOffset) throws IOException {
    if (open() instanceof TrashItem item) {
      keepIfNeeded(item, endOffset);
      TrashInvariants.checkCovered(item, endOffset);
    }
  }

  /// An item that needs records from this offset on takes the whole log, and is closed.
  void beforeTruncation(long offset) throws IOException {
    if (open() instanceof TrashItem item
        && offset < Math.max(item.note().extent().end(), item.note().extent().committed())) {
      keep(item, log.logEndOffset());
      close(item);
    }
  }

  private void keepIfNeeded(TrashItem item, long endOffset) throws IOException {
    long markersEnd = endOfMarkers(item.note().extent().committed());
    if (item.note().keepBelow() == TrashNote.AWAITS_MARKERS
        && markersEnd != TrashNote.AWAITS_MARKERS) {
      update(item, note -> note.with(note.extent(), markersEnd));
    }
    if (item.note().extent().end() < Math.min(endOffset, item.note().keepBelow())) {
      keep(item, endOffset);
    }
  }

  private void keep(TrashItem item, long endOffset) throws IOException {
    update(
        item,
        note -> {
          segments.linkInto(item.folder(), note.extent().end(), endOffset);
          LostSegments.recordSizes(trash.disk, item.folder(), note.extent().end());
          return note.with(note.extent().continuedBy(log, endOffset), note.keepBelow());
        });
  }

  /// A final trim covers all records below its offset, and an item would restore the trimmed ones
  /// too.
  void eraseAll() throws IOException {
    for (TrashItem item : all()) {
      update(item, TrashNote::toErased);
    }
    open();
  }

  private void update(TrashItem item, TrashItem.Update update) throws IOException {
    try {
      item.update(update);
      toSync = log.config().syncsBeforeAck() ? item : null;
    } catch (DiskFullException _) {
      trash.removal.evict(item);
    }
  }

  /// Any thread. Other topics rely on their replicas after a power failure, for their records too.
  void sync() throws IOException {
    if (toSync instanceof TrashItem item) {
      item.sync();
    }
  }
}
