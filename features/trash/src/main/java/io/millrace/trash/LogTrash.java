package io.millrace.trash;

import io.millrace.log.LogView;
import io.millrace.log.RemovalListener;
import io.millrace.log.StartReason;
import io.millrace.log.Trashable;
import io.millrace.log.config.LogConfig;
import io.millrace.log.hosted.HostedLog;
import io.millrace.runtime.DiskFullException;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.Nullable;

/// Decides which of one log's removals go to the trash. Used under the log's guard. [HeadItem]
/// keeps the records that trims and changed policies remove, and [SavedTails] the truncated ones.
///
/// The log start offset rises on connection loops, which must not use the disk. So a raise is
/// classified later, before the start is checkpointed or a segment changes:
///
/// ```
///  settled --the start rises--> raised --it rises again: merge--> raised
///  raised  --a final trim:                      erase the head items--> settled
///  raised  --a trim, or stricter retention:     add to the head item--> settled
///  raised  --the established settings explain it: keep leader epochs--> settled
/// ```
public final class LogTrash implements RemovalListener {

  /// A raised log start offset that is not classified yet.
  ///
  /// @param erases whether a trim is final
  private record Raise(
      LogExtent before, StartReason reason, RemoteTrash.@Nullable Split remote, boolean erases) {}

  private final Trash trash;
  private final HostedLog hosted;
  private final Trashable segments;
  private final LogView log;
  private final TopicIdPartition id;
  private final HeadItem head;

  /// Null while the start is settled.
  private @Nullable Raise raise;

  /// The note of the whole log, once its topic is deleted and it is kept.
  private @Nullable TrashNote deleted;

  LogTrash(Trash trash, HostedLog hosted) {
    this.trash = trash;
    this.hosted = hosted;
    this.segments = hosted.trashable();
    this.log = segments.view();
    this.id = new TopicIdPartition(hosted.topicId(), hosted.partition());
    this.head = new HeadItem(trash, hosted, id);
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
    return trash.rules().isEnabled(id.topicId());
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
            ? !head.mayBeOpen() && !policy.expiresMore(log.config())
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
    if (raise instanceof Raise pending) {
      settle(pending);
      raise = null;
    }
  }

  private void settle(Raise pending) throws IOException {
    TopicPolicy policy = policy();
    if (pending.erases) {
      if (pending.reason == StartReason.TRIM || !isRoutine(pending, log.config())) {
        head.eraseAll();
        trash.host.eraseJournal(hosted.directory());
        if (pending.reason == StartReason.TRIM && log.config().tier().enabled()) {
          trash.rules().onFinalTrim(id, log.logStartOffset());
        } else {
          // A replica that catches up may follow trims that were not final.
          trash.rules().releaseSegments(id.topicId());
        }
      }
    } else if (pending.reason == StartReason.TRIM || policy == null) {
      head.onRemoval(TrashCause.TRIM, pending.before, log.logStartOffset());
    } else if (isRoutine(pending, policy.established())) {
      head.onRoutineRemoval(pending.before);
    } else {
      boolean expired = policy.changed() || pending.reason == StartReason.RETENTION;
      head.onRemoval(
          expired ? TrashCause.RETENTION : TrashCause.TRIM, pending.before, log.logStartOffset());
    }
  }

  private boolean isRoutine(Raise pending, LogConfig settings) throws IOException {
    return RoutineRetention.explains(settings, segments, pending.before.start(), pending.remote);
  }

  @Override
  public void sync() throws IOException {
    head.sync();
  }

  @Override
  public boolean erasesTrimmed() throws IOException {
    return trash.rules().retentionMs() > 0
        && !isTrimmedRoutinely()
        && raise == null
        && head.open() == null;
  }

  @Override
  public void beforeDeletion(long endOffset) throws IOException {
    beforeStartStored();
    head.beforeDeletion(endOffset);
  }

  @Override
  public void announceRewrite(long endOffset) throws IOException {
    beforeStartStored();
    if (isCompactionChanged()) {
      onCompactedBelow(endOffset);
    }
    head.beforeRewrite(endOffset);
  }

  @Override
  public void beforeRewrite(long endOffset) throws IOException {
    announceRewrite(endOffset);
    if (isCompactionChanged()) {
      head.onCompaction(endOffset);
    }
  }

  @Override
  public void beforeOffsetsSkipped(long count, long endOffset) throws IOException {
    if (isCompactionChanged()) {
      beforeStartStored();
      head.onOffsetsSkipped(count, endOffset);
      // The leader compacts only committed records, so this whole log is committed.
      onCompactedBelow(log.logEndOffset());
    } else if (policy() instanceof TopicPolicy policy && !policy.established().compact()) {
      // A follower may fetch compacted batches before it learns of the changed policy.
      head.onOffsetsSkipped(count, endOffset);
    }
  }

  private void onCompactedBelow(long offset) throws IOException {
    head.onRemoval(TrashCause.COMPACTION, LogExtent.of(log, log.logStartOffset(), offset), offset);
  }

  @Override
  public boolean isCompactionChanged() {
    return policy() instanceof TopicPolicy policy && policy.compactsMore(log.config());
  }

  @Override
  public void beforeTruncation(long offset) throws IOException {
    beforeStartStored();
    head.beforeTruncation(offset);
  }

  @Override
  public long keepsRemoteFrom() {
    return head.all().stream()
        .mapToLong(item -> item.note().extent().start())
        .reduce(raise == null ? Long.MAX_VALUE : raise.before.start(), Math::min);
  }

  /// What a restore of the item would contain; null unless this log continues it.
  public @Nullable LogExtent continuation(TrashItem item) throws IOException {
    return item.equals(head.open())
        ? item.note().extent().continuedBy(log, log.logEndOffset())
        : null;
  }

  /// Any thread.
  ///
  /// @param source identifies the records, so that a repeated import adds no second item
  public TrashImport newImport(Uuid source) {
    return new TrashImport(trash, hosted.directory(), id, source);
  }

  SavedTails tails() {
    return new SavedTails(trash, hosted, id);
  }

  @Override
  public boolean releaseTails() throws IOException {
    return tails().release();
  }

  /// Writes the note of a deleted topic's log into its folder.
  ///
  /// @return false if the log is not kept
  boolean prepareDeleted(long highWatermark, boolean inSync) throws IOException {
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
            log.nowMs(),
            LogExtent.of(log, log.logStartOffset(), highWatermark),
            inSync && log.corruption().isEmpty(),
            log.producers().firstUnstableOffset() >= 0);
    try {
      trash.staging().forget(log.dir());
      NoteFile.append(trash.disk, log.dir().resolve(TrashNote.FILE), note.fields());
    } catch (DiskFullException _) {
      trash.onEvicted(hosted.directory(), hosted.partition());
      return false;
    }
    deleted = note;
    return true;
  }

  /// Moves the folder of that log, which is closed now, into the trash.
  ///
  /// @return false if the caller must delete it
  boolean keepDeleted() throws IOException {
    if (deleted == null) {
      return false;
    }
    Path folder = trash.host.newFolder(hosted.directory(), hosted.partition());
    try {
      trash.disk.rename(log.dir(), folder);
    } catch (DiskFullException _) {
      trash.onEvicted(hosted.directory(), hosted.partition());
      return false;
    }
    trash.add(hosted.directory(), folder, deleted);
    return true;
  }

  @Override
  public boolean releaseSpace() throws IOException {
    return !trash.isIdle() && trash.reclaim(hosted.directory(), log.config().maxMessageBytes());
  }
}
