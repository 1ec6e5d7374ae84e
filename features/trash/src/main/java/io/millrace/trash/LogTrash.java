package io.millrace.trash;

import io.millrace.log.LogView;
import io.millrace.log.RemovalListener;
import io.millrace.log.StartReason;
import io.millrace.log.Trashable;
import io.millrace.log.format.LogFiles;
import io.millrace.log.format.OffsetCheckpoint;
import io.millrace.log.history.TruncationDriver.Saved;
import io.millrace.log.history.TruncationReason;
import io.millrace.log.hosted.HostedLog;
import io.millrace.log.hosted.OwnedLog;
import io.millrace.log.segment.CorruptRange;
import io.millrace.runtime.DiskFullException;
import io.millrace.runtime.FileCopies;
import io.millrace.runtime.Invariant;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Puts the records that one log removes into the trash. Used under the log's guard.
///
/// A trim or a changed policy opens a *head* item, which is only a note at first. Segments are
/// linked into it just before they leave the log, so the item and the log together are the log as
/// it was:
///
/// ```
///  item's start      item's end      log start offset       log end offset
///       | in the folder  |           still in the log             |
/// ```
public final class LogTrash implements RemovalListener {
  private static final Logger LOG = LoggerFactory.getLogger("io.millrace.log.trash.LogTrash");

  /// A raised log start offset that is not classified yet.
  ///
  /// @param erases whether a trim is final
  private record Raise(
      LogExtent before, StartReason reason, RemoteTrash.@Nullable Split remote, boolean erases) {}

  /// Compared by identity, so that a sync does not clear a later change.
  private record Change(TrashItem item) {}

  private final Trash trash;
  private final HostedLog hosted;
  private final Trashable segments;
  private final LogView log;
  private final TopicIdPartition id;
  private final long compactedAtLoad;
  private @Nullable TrashItem head;
  private @Nullable Raise raise;

  /// The latest change of the head, until a [#sync] that covers it has ended.
  private final AtomicReference<@Nullable Change> unsynced = new AtomicReference<>();

  /// Skipped offsets that no note counts yet. A follower may fetch compacted batches before it
  /// learns of the changed policy, and an evicted item leaves gaps for the next one.
  private long skippedOffsets;

  /// The log's known gaps, other than those of routine compaction, lie below this offset.
  private long gapsBelow;

  LogTrash(Trash trash, HostedLog hosted) {
    this.trash = trash;
    this.hosted = hosted;
    this.segments = hosted.trashable();
    this.log = segments.view();
    this.id = new TopicIdPartition(hosted.topicId(), hosted.partition());
    this.compactedAtLoad = segments.compactedBelow();
    this.head =
        trash
            .itemsOf(
                id.topicId(),
                note -> note.keepBelow() != TrashNote.CLOSED && note.partition().equals(id))
            .stream()
            .filter(item -> item.directory() == hosted.directory())
            .findFirst()
            .orElse(null);
  }

  /// @param log of a log directory
  public static LogTrash of(Trashable log) {
    return (LogTrash) log.listener();
  }

  private @Nullable TopicPolicy policy() {
    return trash.rules().policy(id.topicId());
  }

  /// Any thread.
  public boolean isEnabled() {
    return trash.rules().retentionMs() > 0
        && !(policy() instanceof TopicPolicy policy && !policy.enabled());
  }

  /// Brokers and Kafka Streams trim these topics constantly.
  private boolean isTrimmedRoutinely() {
    return Topic.isInternal(id.topic())
        || id.topic().equals("__remote_log_metadata")
        || id.topic().endsWith("-repartition");
  }

  @Override
  public void beforeStartRaised(long offset, StartReason reason) {
    if (reason == StartReason.NOT_STORED || trash.rules().retentionMs() == 0) {
      return;
    }
    boolean erases =
        !isEnabled()
            || (reason == StartReason.REPLICATED && trash.rules().missedErasure(id.topicId()));
    if (erases && reason == StartReason.RETENTION) {
      return;
    }
    // An open head needs the leader epochs that a routine raise drops.
    if (policy() instanceof TopicPolicy policy
        && (reason == StartReason.RETENTION
            ? head == null && !policy.expiresMore(log.config())
            : isTrimmedRoutinely() && !policy.changed())) {
      return;
    }
    LogExtent before =
        raise == null ? LogExtent.of(log, log.logStartOffset(), offset) : raise.before;
    var remote =
        before.start() < log.firstSegmentOffset() && trash.remote() instanceof RemoteTrash store
            ? store.split(id, offset, log.firstSegmentOffset())
            : null;
    raise =
        new Raise(
            before,
            raise != null && raise.reason == StartReason.TRIM ? StartReason.TRIM : reason,
            remote,
            erases || (raise != null && raise.erases));
  }

  @Override
  public void beforeStartStored() throws IOException {
    if (!(raise instanceof Raise pending)) {
      return;
    }
    TopicPolicy policy = policy();
    if (pending.erases) {
      if (pending.reason == StartReason.TRIM
          || !RoutineRetention.explains(
              log.config(), segments, pending.before.start(), pending.remote)) {
        eraseHeads();
      }
    } else if (pending.reason == StartReason.TRIM || policy == null) {
      onRemoved(TrashCause.TRIM, pending.before, log.logStartOffset());
    } else if (!RoutineRetention.explains(
        policy.established(), segments, pending.before.start(), pending.remote)) {
      onRemoved(
          policy.changed() || pending.reason == StartReason.RETENTION
              ? TrashCause.RETENTION
              : TrashCause.TRIM,
          pending.before,
          log.logStartOffset());
    } else if (openHead() != null) {
      updateHead(
          note -> note.with(note.extent().withEpochs(pending.before.epochs()), note.keepBelow()));
    }
    raise = null;
  }

  /// Other topics rely on their replicas after a power failure, for their records too.
  @Override
  public void sync() throws IOException {
    if (unsynced.get() instanceof Change change) {
      change.item.sync();
      unsynced.compareAndSet(change, null);
    }
  }

  /// A final trim covers all records below its offset, and an open item would restore the trimmed
  /// ones too.
  private void eraseHeads() throws IOException {
    for (TrashItem item : heads()) {
      try {
        item.update(TrashNote::toErased);
      } catch (DiskFullException _) {
        trash.evict(item);
      }
    }
    head = null;
    trash.host.eraseJournal(hosted.directory());
  }

  private List<TrashItem> heads() {
    return trash.itemsOf(
        id.topicId(), note -> note.cause().isHead() && note.partition().equals(id));
  }

  @Override
  public boolean erasesTrimmed() throws IOException {
    return trash.rules().retentionMs() > 0
        && !isTrimmedRoutinely()
        && raise == null
        && openHead() == null;
  }

  private void onRemoved(TrashCause cause, LogExtent before, long offset) throws IOException {
    if (openHead() == null) {
      countEarlierCompaction(before.start());
      try {
        head =
            trash.create(
                hosted.directory(),
                note(
                    cause,
                    before
                        .withRange(before.start(), offset)
                        .continuedBy(log, log.firstSegmentOffset()),
                    false));
      } catch (DiskFullException _) {
        trash.onEvicted(hosted.directory(), hosted.partition());
        onOriginalsLost(before.start());
        return;
      }
    }
    // The markers of removed transactions may lie anywhere in the log.
    long keepBelow =
        log.producers().transactionalEnd() > before.start() ? log.logEndOffset() : offset;
    SortedMap<Integer, Long> epochs = before.epochs();
    updateHead(note ->
        note.with(note.extent().withEpochs(epochs), Math.max(keepBelow, note.keepBelow()))
            .withRemoval(offset, log.nowMs(), trash.rules().retentionMs()));
    storeSkippedOffsets();
  }

  /// After a restart, only the cleaner's checkpoint shows that an earlier item may have had
  /// originals.
  private void countEarlierCompaction(long start) {
    if (compactedAtLoad > start
        && policy() instanceof TopicPolicy policy
        && log.config().compact()
        && !policy.established().compact()) {
      onGapsBelow(compactedAtLoad);
      onOriginalsLost(start);
    }
  }

  private void storeSkippedOffsets() throws IOException {
    if (skippedOffsets > 0 && openHead() instanceof TrashItem item) {
      if (item.note().extent().start() < gapsBelow) {
        updateHead(note -> note.plusSkippedOffsets(skippedOffsets));
      }
      if (!item.isEvicted()) {
        skippedOffsets = 0;
      }
    }
  }

  private void onGapsBelow(long offset) {
    gapsBelow = Math.max(gapsBelow, offset);
  }

  /// The note also covers the gaps from before a restart.
  private void onHeadEvicted(TrashNote note) {
    if (note.skippedOffsets() > 0) {
      onGapsBelow(log.logEndOffset());
    } else if (note.cause() == TrashCause.COMPACTION) {
      onGapsBelow(note.extent().committed());
    }
    onOriginalsLost(note.extent().start());
  }

  /// No item has the originals of the compacted records from this offset on, so the next item is
  /// incomplete.
  private void onOriginalsLost(long start) {
    skippedOffsets = Math.max(skippedOffsets, gapsBelow - start);
  }

  private TrashNote note(TrashCause cause, LogExtent extent, boolean inSync) {
    var topic =
        cause.isHead() && policy() instanceof TopicPolicy policy
            ? policy.formerDefinition()
            : trash.definition(id.topicId());
    return TrashNote.of(id, cause, log.nowMs(), topic, extent, inSync);
  }

  /// The item that this log continues without a gap.
  @Nullable TrashItem openHead() throws IOException {
    if (head != null
        && (head.isRemoved()
            || trash.isErased(head.note())
            || !segments.isBoundary(head.note().extent().end()))) {
      if (head.isEvicted()) {
        onHeadEvicted(head.note());
      }
      updateHead(note -> note.with(note.extent(), TrashNote.CLOSED));
      head = null;
    }
    return head;
  }

  private void updateHead(TrashItem.Update update) throws IOException {
    if (head instanceof TrashItem item) {
      try {
        item.update(update);
        if (log.config().syncsBeforeAck()) {
          unsynced.set(new Change(item));
        }
      } catch (DiskFullException _) {
        trash.evict(item);
      }
    }
  }

  @Override
  public void beforeDeletion(long endOffset) throws IOException {
    beforeStartStored();
    if (!(openHead() instanceof TrashItem item)) {
      return;
    }
    if (!log.config().tier().enabled() || item.hasSegments()) {
      keepIfNeeded(item, endOffset);
    } else if (log.firstSegmentOffset() < log.logStartOffset()) {
      keep(endOffset);
    } else {
      // Local retention: the store has these segments, and keeps them for the item.
      updateHead(note -> note.with(note.extent().continuedBy(log, endOffset), note.keepBelow()));
    }
    TrashInvariants.checkCovered(item, endOffset);
  }

  @Override
  public void beforeRewrite(long endOffset) throws IOException {
    beforeStartStored();
    if (isCompactionChanged()) {
      onGapsBelow(endOffset);
      onRemoved(
          TrashCause.COMPACTION, LogExtent.of(log, log.logStartOffset(), endOffset), endOffset);
    }
    if (openHead() instanceof TrashItem item) {
      keepIfNeeded(item, endOffset);
      TrashInvariants.checkCovered(item, endOffset);
    }
  }

  @Override
  public void beforeOffsetsSkipped(long count, long endOffset) throws IOException {
    if (isCompactionChanged()) {
      beforeStartStored();
      skippedOffsets += count;
      onGapsBelow(endOffset);
      // The leader compacts only committed records, so this whole log is committed.
      long end = log.logEndOffset();
      onRemoved(TrashCause.COMPACTION, LogExtent.of(log, log.logStartOffset(), end), end);
    } else if (policy() instanceof TopicPolicy policy && !policy.established().compact()) {
      skippedOffsets += count;
      onGapsBelow(endOffset);
      storeSkippedOffsets();
    }
  }

  @Override
  public boolean isCompactionChanged() {
    return policy() instanceof TopicPolicy policy && policy.compactsMore(log.config());
  }

  private void keepIfNeeded(TrashItem item, long endOffset) throws IOException {
    if (item.note().extent().end() < Math.min(endOffset, item.note().keepBelow())) {
      keep(endOffset);
    }
  }

  private void keep(long endOffset) throws IOException {
    Path folder = Invariant.present(head, "an open head").folder();
    updateHead(note -> {
      segments.linkInto(folder, note.extent().end(), endOffset);
      return note.with(note.extent().continuedBy(log, endOffset), note.keepBelow());
    });
  }

  @Override
  public void beforeTruncation(long offset) throws IOException {
    beforeStartStored();
    if (openHead() instanceof TrashItem item
        && offset < Math.max(item.note().extent().end(), item.note().extent().committed())) {
      keep(log.logEndOffset());
      updateHead(note -> note.with(note.extent(), TrashNote.CLOSED));
      head = null;
    }
  }

  @Override
  public long keepsRemoteFrom() {
    return heads().stream()
        .mapToLong(item -> item.note().extent().start())
        .reduce(raise == null ? Long.MAX_VALUE : raise.before.start(), Math::min);
  }

  /// What a restore of the item would contain; null unless this log continues it.
  public @Nullable LogExtent continuation(TrashItem item) throws IOException {
    return item.equals(openHead())
        ? item.note().extent().continuedBy(log, log.logEndOffset())
        : null;
  }

  /// Links the records from `offset` on into an item, which the caller syncs before it truncates.
  ///
  /// @return null if there are no readable records
  private @Nullable TrashItem keepTail(long offset, TrashCause cause) throws IOException {
    long first = Math.max(offset, log.localStartOffset());
    long start =
        cause == TrashCause.CORRUPTION && log.firstDamage() instanceof CorruptRange damage
            ? Math.max(first, damage.nextOffset())
            : first;
    long end = log.logEndOffset();
    TrashItem item = null;
    if (start < end) {
      // A truncation may take several rounds, or be repeated.
      item =
          trash
              .existing(note ->
                  note.cause() == cause
                      && note.partition().equals(id)
                      && note.extent().includesEndOf(log))
              .stream()
              .filter(it -> it.directory() == hosted.directory())
              .findFirst()
              .orElse(null);
      if (item == null) {
        item = trash.create(hosted.directory(), note(cause, LogExtent.of(log, end, end), false));
      }
      Path folder = item.folder();
      item.update(note -> {
        segments.linkInto(folder, start, end);
        return note.with(
            note.extent().withRange(Math.min(start, note.extent().start()), note.extent().end()),
            TrashNote.CLOSED);
      });
    }
    return item;
  }

  /// See [Trash#saveTail].
  static @Nullable Saved saveTail(OwnedLog source, long offset, TruncationReason reason)
      throws IOException {
    LogTrash self = of(source.hosted().trashable());
    TrashCause cause = TrashCause.of(reason);
    if (!cause.isPinned() && !self.isEnabled()) {
      return Saved.TRASH_DISABLED;
    }
    @Nullable TrashItem[] saved = new TrashItem[1];
    @Nullable CorruptRange[] corrupt = new CorruptRange[1];

    try {
      boolean usable =
          source.guardedForTrash(_ -> {
            saved[0] = self.keepTail(offset, cause);
            corrupt[0] = self.log.firstDamage();
          });
      if (saved[0] instanceof TrashItem item) {
        if (cause == TrashCause.CORRUPTION && corrupt[0] instanceof CorruptRange range) {
          self.beginAfter(range, item);
        }
        self.onTailSaved(item);
      }
      return usable ? Saved.TRASH : null;
    } catch (DiskFullException e) {
      if (cause.isPinned()) {
        throw e;
      }
      self.trash.onEvicted(source.hosted().directory(), source.hosted().partition());
      return Saved.NO_SPACE;
    }
  }

  /// Any thread.
  ///
  /// @param source identifies the records, so that a repeated import adds no second item
  public TrashImport newImport(Uuid source) {
    return new TrashImport(trash, hosted.directory(), id, source);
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

  private void onTailSaved(TrashItem item) throws IOException {
    item.sync();
    if (item.note().cause() == TrashCause.CONFLICT) {
      long offset = item.note().extent().start();
      OffsetCheckpoint.write(
          trash.disk,
          item.folder().resolve(Trash.CONFLICT_MARKER),
          Map.of(hosted.partition(), offset));
      LOG.error(
          "{}: the leader lacks committed records from offset {} on. They are saved in {}",
          hosted.partition(),
          offset,
          item.folder());
    }
  }

  @Override
  public boolean releaseTails() throws IOException {
    boolean released = false;
    for (TrashItem item :
        trash.itemsOf(
            id.topicId(),
            note ->
                note.partition().equals(id)
                    && (note.cause() == TrashCause.CORRUPTION
                        || note.cause() == TrashCause.UNCLEAN_ELECTION))) {
      if (item.directory() == hosted.directory() && !item.isLockedByAnother()) {
        trash.evict(item);
        released = true;
      }
    }
    return released;
  }

  /// Moves the folder of a deleted topic's log, which is closed, into the trash.
  ///
  /// @return false if the caller must delete it
  boolean keepDeleted(long highWatermark, boolean inSync) throws IOException {
    sync();
    TrashRules.Deletion deletion = trash.rules().deletion(id.topicId());
    if (deletion == TrashRules.Deletion.UNRECORDED ? !isEnabled() : deletion.isFinal()) {
      return false;
    }
    TrashNote note =
        TrashNote.ofDeleted(
            id,
            TrashCause.TOPIC_DELETION,
            trash.definition(id.topicId()),
            log,
            highWatermark,
            inSync && log.corruption().isEmpty());
    Path folder = trash.host.newFolder(hosted.directory(), hosted.partition());
    try {
      trash.staging().forget(log.dir());
      NoteFile.append(trash.disk, log.dir().resolve(TrashNote.FILE), note.fields());
      if (log.config().syncsBeforeAck()) {
        TrashItem.syncFolder(trash.disk, log.dir());
      }
      trash.disk.rename(log.dir(), folder);
    } catch (DiskFullException _) {
      trash.onEvicted(hosted.directory(), hosted.partition());
      return false;
    }
    trash.disk.syncDirectory(hosted.directory().path());
    trash.add(hosted.directory(), folder, note);
    return true;
  }

  @Override
  public boolean releaseSpace() throws IOException {
    return !trash.isIdle() && trash.reclaim(hosted.directory(), log.config().maxMessageBytes());
  }
}
