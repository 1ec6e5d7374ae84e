package io.millrace.log;

import io.millrace.log.append.AppendOrigin;
import io.millrace.log.append.AppendOutcome;
import io.millrace.log.append.BatchFraming;
import io.millrace.log.budget.LogUsage;
import io.millrace.log.config.LogConfig;
import io.millrace.log.epoch.LeaderEpochs;
import io.millrace.log.format.BatchHeader;
import io.millrace.log.journal.Extent;
import io.millrace.log.segment.AbortedTransaction;
import io.millrace.log.segment.CorruptIndexException;
import io.millrace.log.segment.CorruptRange;
import io.millrace.log.segment.IncompleteSegmentException;
import io.millrace.log.segment.ScanMemory;
import io.millrace.log.segment.Segment;
import io.millrace.log.shutdown.Freshness;
import io.millrace.log.shutdown.Integrity;
import io.millrace.log.writeback.DeferredWrite;
import io.millrace.log.writeback.LogPace;
import io.millrace.log.writeback.WriteBack;
import io.millrace.runtime.DiskFile;
import io.millrace.runtime.FileSlice;
import io.millrace.runtime.Invariant;
import io.millrace.runtime.ShortageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// One replica's log: segments of batches with ascending offsets, in Kafka's files.
///
/// Not thread-safe: every method is called under its owner's guard (the partition's monitor, Raft's
/// thread), except where said. No method waits for the device except those that say "blocks";
/// appends and reads go through the page cache.
///
/// Invariants:
///
/// 1. `logStartOffset <= logEndOffset`, and what lies before the first segment is remote.
/// 2. `checkpointOffset <= recoveryPoint <= logEndOffset`.
/// 3. Batches below the recovery point are never written again, except by the very same bytes where
///    they are corrupt ([RangeRepair#repair]); a cut takes the point back first.
/// 4. A flush makes no disk call under the guard. So its steps there declare no [IOException].
public final class PartitionLog implements LogView {

  private final LogState log;
  private final LogAppender appender;
  private final LogReader reader;
  private final ProducerStates producers;
  private final Compactable compactable;

  private PartitionLog(LogState log) {
    this.log = log;
    this.appender = new LogAppender(log);
    this.reader = new LogReader(log);
    this.producers = new ProducerStates(log);
    this.compactable = new Compactable(log);
  }

  /// Opens or creates the log in `dir`, after whatever recovery `state` asks for. Blocks, possibly
  /// for long: belongs on workers.
  public static PartitionLog open(
      LogEnvironment environment, Path dir, LogConfig config, LogOpenState state)
      throws IOException {
    LogState log = new LogState(environment, dir, config);
    new LogRecovery(log, state).run();
    log.lastFlushedMs = log.nowMs();
    PartitionLog opened = new PartitionLog(log);
    opened.onRebuilt();
    if (opened.checkpointOffset() < state.recoveryPoint()) {
      // What is appended from here on must not be trusted for what was there before.
      environment.reports().recoveryPointLowered(opened);
    }
    return opened;
  }

  /// The partition's folder. Any thread.
  public Path dir() {
    return log.dir;
  }

  /// From `partition.metadata`; [Uuid#ZERO_UUID] when the folder has none. Any thread.
  public Uuid topicId() {
    return log.topicId;
  }

  @Override
  public LogConfig config() {
    return log.config;
  }

  /// Takes effect from the next append on.
  public void updateConfig(LogConfig config) {
    log.config = config;
    log.head.onConfigChanged();
    log.usage.markActive();
  }

  @Override
  public long logStartOffset() {
    return log.logStartOffset;
  }

  @Override
  public long localStartOffset() {
    return log.localStartOffset();
  }

  /// Where the first file begins: at the local start, or below it.
  public long firstSegmentOffset() {
    return log.segments.first().baseOffset();
  }

  @Override
  public long logEndOffset() {
    return log.nextOffset;
  }

  /// Everything below is durable in the segments.
  public long recoveryPoint() {
    return log.recoveryPoint;
  }

  /// Everything below survives a power failure, in the segments or in the directory's journal.
  public long durableEnd() {
    return log.durableEnd();
  }

  /// What `recovery-point-offset-checkpoint` may say: everything below is durable, index files
  /// included, and recovery can begin here. Never above [#recoveryPoint], nor above damage, so that
  /// every start finds the damage again.
  public long checkpointOffset() {
    return log.damage.isEmpty()
        ? log.indexedPoint
        : Math.min(log.indexedPoint, log.damage.getFirst().firstOffset());
  }

  @Override
  public int latestEpoch() {
    return log.epochs.latestEpoch();
  }

  @Override
  public long size() {
    return log.segments.size();
  }

  @Override
  public long activeSegmentBaseOffset() {
    return log.segments.active().baseOffset();
  }

  public int segmentCount() {
    return log.segments.count();
  }

  @Override
  public int truncations() {
    return log.truncations;
  }

  /// Takes over what the batches copied from `original` do not tell: its settings, its start, and
  /// the epochs that no batch followed.
  public void adopt(PartitionLog original) {
    log.config = original.log.config;
    incrementLogStartOffset(original.logStartOffset());
    original.log.epochs.forEach(log.epochs::assign);
  }

  @Override
  public long nowMs() {
    return log.nowMs();
  }

  @Override
  public LeaderEpochs epochs() {
    return log.epochs;
  }

  @Override
  public ProducerStates producers() {
    return producers;
  }

  public RecordRemoval removal() {
    return new RecordRemoval(log, this);
  }

  public SegmentLinks links() {
    return new SegmentLinks(log);
  }

  public Tierable tierable() {
    return new Tierable(log, this);
  }

  public RangeRepair repairs() {
    return new RangeRepair(log);
  }

  public SegmentInventory inventory() {
    return log.inventory;
  }

  public Compactable compactable() {
    return compactable;
  }

  /// Damage that recovery found and left in place; while there is any, appends are refused. It is
  /// among what is [#corruption], and over when it is repaired, cut or deleted.
  public List<CorruptRange> damage() {
    return List.copyOf(log.damage);
  }

  /// What is left of the first damage; null when there is none. A replica acknowledges nothing from
  /// there on.
  public @Nullable CorruptRange firstDamage() {
    return log.firstDamage();
  }

  @Override
  public long knownEnd() {
    CorruptRange damaged = log.damagedEnd();
    return damaged == null || damaged.lost() ? log.nextOffset : damaged.firstOffset();
  }

  /// What the start has found of what was promised before. Any thread.
  public Integrity integrity() {
    return log.integrity;
  }

  public LogHead head() {
    return log.head;
  }

  public Freshness freshness() {
    return log.freshness;
  }

  /// Sets [#freshness], also for the next start unless the disk is full.
  public void markFreshness(Freshness freshness) throws IOException {
    log.freshness = freshness;
    if (freshness != log.markedFreshness && !log.closed) {
      log.markedFreshness = freshness;
      log.folderDirty = true;
      log.asLeft = false;
      try {
        freshness.mark(log.disk, log.dir);
      } catch (ShortageException _) {
        // The log must open on a full disk too.
      }
    }
  }

  /// Position in its segment of the last indexed batch at or below `offset`.
  public int indexedBefore(long offset) throws IOException {
    Segment segment = log.segments.get(Math.max(0, log.segments.floor(offset)));
    try {
      return segment.search().before(offset);
    } catch (CorruptIndexException e) {
      return 0;
    }
  }

  /// All that is known to be corrupt, in ascending order.
  public List<CorruptRange> corruption() {
    List<CorruptRange> all = new ArrayList<>();
    log.segments.all().forEach(segment -> all.addAll(segment.corruption().ranges()));
    return all;
  }

  /// Checks the batches in `bytes[position, position + length)`, gives them offsets, the leader
  /// epoch and with LogAppendTime the time, in place, and writes them with one `pwrite`. The bytes
  /// are lent for the call; position and limit of `bytes` are not kept. Direct big-endian memory is
  /// written without a copy.
  ///
  /// With [AppendOrigin#RAFT_LEADER] offsets and epochs stay as they are.
  ///
  /// @param produceVersion of the request, for the checks that depend on it; the latest otherwise
  public AppendOutcome appendAsLeader(
      ByteBuffer bytes,
      int position,
      int length,
      int leaderEpoch,
      AppendOrigin origin,
      short produceVersion) {
    return appender.asLeader(bytes, position, length, leaderEpoch, origin, produceVersion);
  }

  /// Stores batches as the leader stored them: offsets must continue the log, checksums must hold,
  /// batches of a higher leader epoch than `leaderEpoch` and what follows them are left out, a
  /// partial batch at the end is ignored.
  ///
  /// @return [AppendOutcome.Appended] with a last offset below the first when there was nothing to
  ///   append; OFFSET_OUT_OF_RANGE when the batches begin below the log's end
  public AppendOutcome appendAsFollower(
      ByteBuffer bytes, int position, int length, int leaderEpoch) {
    return appender.asFollower(bytes, position, length, leaderEpoch);
  }

  @Override
  public boolean isSpannedBy(ByteBuffer bytes, int position, int length) {
    return log.logStartOffset == log.nextOffset
        && BatchFraming.sizeAt(bytes, position, position + length) > 0
        && BatchHeader.baseOffset(bytes, position) < log.logStartOffset
        && BatchHeader.lastOffset(bytes, position) >= log.logStartOffset;
  }

  /// Begins this empty log again with a batch that spans its start ([#isSpannedBy]); the start
  /// stays. Blocks.
  ///
  /// @return as [#appendAsFollower]
  public AppendOutcome beginWithin(ByteBuffer batch, int leaderEpoch) throws IOException {
    long start = log.logStartOffset;
    new LogTruncation(log, this).fullyTo(BatchHeader.baseOffset(batch, 0));
    AppendOutcome outcome = appendAsFollower(batch, 0, batch.limit(), leaderEpoch);
    incrementLogStartOffset(Math.min(start, log.nextOffset));
    checkInvariants();
    return outcome;
  }

  @Override
  public LogRead read(
      long startOffset, int maxBytes, long maxOffsetExclusive, boolean minOneBatch) {
    return reader.read(startOffset, maxBytes, maxOffsetExclusive, minOneBatch);
  }

  /// As [#read] for a reader near the log's end, without an allocation or a disk call.
  ///
  /// @return false unless there are batches below the bound, and all of them are recent and fit
  ///   `maxBytes`. Then [#read] has the result
  public boolean readTail(long startOffset, int maxBytes, long maxOffsetExclusive, TailRead into) {
    return reader.readTail(startOffset, maxBytes, maxOffsetExclusive, into);
  }

  /// The offset after the last whole batch of a slice that [#read] has just returned, or -1. Only a
  /// hint: it relies on the index, and checks no checksums.
  public long offsetAfter(long startOffset, FileSlice slice) throws IOException {
    return reader.offsetAfter(startOffset, slice);
  }

  /// As [#offsetAfter], but verified: no whole batch of the slice reaches the result.
  public long upperBound(long startOffset, FileSlice slice) throws IOException {
    return reader.upperBound(startOffset, slice);
  }

  @Override
  public List<AbortedTransaction> abortedTransactions(long startOffset, long endOffset)
      throws IOException {
    List<AbortedTransaction> found = null;
    for (int i = Math.max(0, log.segments.floor(startOffset)); i < log.segments.count(); i++) {
      Segment segment = log.segments.get(i);
      log.inventory.requireTransactionIndex(segment);
      if (!segment.hasAborted()) {
        continue;
      }
      found = found != null ? found : new ArrayList<>();
      try {
        if (segment.collectAborted(startOffset, endOffset, found)) {
          break;
        }
      } catch (IOException e) {
        throw log.inventory.explainsFailure(startOffset)
            ? new IncompleteSegmentException(segment)
            : e;
      }
    }
    return found != null ? found : List.of();
  }

  @Override
  public OffsetTimestamp searchTimestamp(long targetTimestampMs) throws IOException {
    return run(TimestampSearch.firstAtOrAfter(targetTimestampMs));
  }

  @Override
  public OffsetTimestamp maxTimestamp() throws IOException {
    return run(TimestampSearch.largest());
  }

  private OffsetTimestamp run(TimestampSearch search) throws IOException {
    while (!locate(search)) {
      search.read();
    }
    return search.found();
  }

  @Override
  public boolean locate(TimestampSearch search) throws IOException {
    return search.locate(log, truncations());
  }

  /// Cuts the log so that `offset` is its end; a batch that spans it goes as a whole. Blocks.
  ///
  /// @return the new log end offset
  /// @throws DamagedBatchException where the place cannot be found for corruption before it;
  ///   nothing has changed then
  public long truncateTo(long offset) throws IOException {
    new LogTruncation(log, this).to(offset);
    onRebuilt();
    return log.nextOffset;
  }

  /// Drops everything and starts again, empty, at `offset`. Blocks.
  public void truncateFullyAndStartAt(long offset) throws IOException {
    new LogTruncation(log, this).fullyTo(offset);
    onRebuilt();
  }

  /// Raises the log start offset (delete-records, or following the leader's). Nothing is removed
  /// before [#applyRetention].
  ///
  /// @return whether it moved
  public boolean incrementLogStartOffset(long offset) {
    Invariant.check(
        offset <= log.nextOffset, "log start %s behind log end %s", offset, log.nextOffset);
    log.head.onDeletedBelow(offset);
    if (offset <= log.logStartOffset) {
      return false;
    }
    log.logStartOffset = offset;
    log.usage.markActive();
    log.dropDamageBelow(offset);
    log.epochs.truncateFromStart(offset);
    log.producers.onLogStartOffset(offset);
    return true;
  }

  /// Closes the active segment and starts the next one at the log end. Does nothing on an empty
  /// active segment.
  public void roll() throws IOException {
    if (log.segments.active().size() > 0) {
      appender.roll(log.nextOffset);
    }
  }

  /// Takes segments out that the settings no longer keep. Their files are renamed at once and are
  /// deleted later, by the caller and off the guard. An active segment that goes is replaced by a
  /// new one first.
  ///
  /// @param highWatermark nothing at or above it is touched
  public RetentionResult applyRetention(long nowMs, long highWatermark) throws IOException {
    Retention retention = new Retention(log, nowMs, highWatermark);
    int count = log.damage.isEmpty() ? retention.deletableSegments() : 0;
    if (count == log.segments.count() && !rolledForDeletion()) {
      count--;
    }
    if (log.config.tier().enabled()) {
      count = retention.copiedAmong(count, tierable().compactedPrefix());
    } else if (count > 0 || !log.head.isStartInferred()) {
      removal()
          .raiseStart(log.segments.get(count).baseOffset(), highWatermark, StartReason.RETENTION);
    }
    if (count == 0) {
      return RetentionResult.nothing(log.logStartOffset);
    }
    RetentionResult result = retention.delete(count);
    checkInvariants();
    return result;
  }

  /// Precedes [#applyRetention], and rolls an active segment that it would delete.
  ///
  /// @return the end of the deletable segments, if [#applyRetention] would have to write producer
  ///   snapshots first; otherwise -1. [#prepareSnapshots] lets the caller do that without the guard
  public long beginRetention(long nowMs, long highWatermark) throws IOException {
    int count =
        log.damage.isEmpty() ? new Retention(log, nowMs, highWatermark).deletableSegments() : 0;
    // A full disk needs a roll without complete indexes, which only the deleting step may make.
    if (count == 0 || (count == log.segments.count() && !rolled())) {
      return -1;
    }
    long end = log.segments.get(count).baseOffset();
    return log.snapshots.pending().areNeededAt(end) ? end : -1;
  }

  /// The writes of the snapshots that wait for a full flush. No flush may run at the same time.
  public List<DeferredWrite> prepareSnapshots() {
    return log.snapshots.pending().prepareStaged();
  }

  /// Lowers a limit for [#applyRetention] to the first segment that needs a [RecordTimeCheck].
  public long verifiedRetentionLimit(long nowMs, long limit) throws IOException {
    Segment unverified = new Retention(log, nowMs, limit).firstUnverified();
    return unverified == null ? limit : unverified.baseOffset();
  }

  /// The next step that raises [#verifiedRetentionLimit]; null if none is needed.
  public @Nullable RecordTimeCheck beginRecordTimeCheck(long nowMs, long limit) throws IOException {
    Segment unverified = new Retention(log, nowMs, limit).firstUnverified();
    return unverified == null || !log.inventory.verify(unverified)
        ? null
        : new RecordTimeCheck(log, unverified);
  }

  /// Lets retention delete an active segment whose records are all below the log start offset.
  public void rollIfTrimmed() throws IOException {
    if (log.logStartOffset == log.nextOffset && log.damage.isEmpty()) {
      rolledForDeletion();
    }
  }

  private boolean rolledForDeletion() throws IOException {
    if (rolled()) {
      return true;
    }
    if (log.config.tier().enabled()
        && log.logStartOffset < log.nextOffset) { // The segment stays until it is uploaded.
      return false;
    }
    try {
      appender.rollForDeletion();
      return true;
    } catch (ShortageException _) {
      return false;
    }
  }

  /// Rolls, unless the disk is full.
  boolean rolled() throws IOException {
    try {
      roll();
      return true;
    } catch (ShortageException e) {
      return false;
    }
  }

  /// Gives the files back that nobody has wanted since the last call.
  ///
  /// @param idle gets their last references, which the caller releases without the guard
  public void releaseIdleFiles(List<DiskFile> idle) {
    for (int i = 0; i < log.segments.count(); i++) {
      log.segments.get(i).releaseIdleFiles(idle);
    }
  }

  /// Why the last append was refused, where the next one may succeed; null where it was not.
  public @Nullable ShortageException shortage() {
    return log.shortage;
  }

  /// Records appended and not flushed.
  public long unflushedMessages() {
    return log.unflushedMessages;
  }

  /// When the log was last flushed, or opened.
  public long lastFlushedMs() {
    return log.lastFlushedMs;
  }

  /// Whether a full flush would move [#checkpointOffset].
  public boolean needsFullFlush() {
    return log.indexedPoint < log.nextOffset || log.epochs.isDirty(log.nextOffset);
  }

  /// Whether a segment waits to be flushed that takes no more appends, or much of the active one,
  /// or a producer snapshot or its spare.
  public boolean fullFlushDue() {
    return (log.indexedPoint < log.nextOffset
            && log.indexedPoint < log.segments.active().baseOffset())
        || log.bytesSinceFullFlush >= LogState.FULL_FLUSH_BYTES
        || log.snapshots.pending().hasStaged()
        || log.snapshots.hasUnsyncedSpare();
  }

  /// Whether a full flush would only shorten recovery. The first one of a segment or a leader epoch
  /// also records it, which retention and the detection of lost files rely on.
  public boolean canDeferFullFlush() {
    return log.indexedPoint > log.segments.active().baseOffset()
        && !log.epochs.isDirty(log.nextOffset);
  }

  public long bytesSinceFullFlush() {
    return log.bytesSinceFullFlush;
  }

  /// Whether the next flush has to sync the log directory, because the folder is new.
  public boolean hasUnsyncedFolderEntry() {
    return log.parentDirty;
  }

  /// The log directory was synced after this log was created.
  public void onFolderEntrySynced() {
    log.parentDirty = false;
  }

  /// Whether there is nothing to flush, repair or close.
  public boolean isIdle() {
    return !needsFullFlush()
        && !fullFlushDue()
        && log.inventory.isComplete()
        && log.segments.all().stream().noneMatch(Segment::isOpen);
  }

  public LogUsage usage() {
    return log.usage;
  }

  /// How fast the log may be written.
  public LogPace pace() {
    return log.pace;
  }

  /// What to sync so that everything appended so far is durable.
  ///
  /// @param full also indexes, epochs and producer state, so that [#checkpointOffset] follows;
  ///   otherwise only what an acknowledgement needs. One full flush at a time.
  public FlushTicket prepareFlush(boolean full) {
    return prepareFlush(full, null);
  }

  /// The same in a directory that has a journal, which may take what is appended afterwards.
  public FlushTicket prepareFlush(boolean full, @Nullable LongSupplier claimIds) {
    return LogFlush.prepare(log, full, claimIds);
  }

  /// The same where the caller syncs the whole volume.
  public VolumeFlush prepareVolumeFlush(boolean full) {
    return new VolumeFlush(log, full);
  }

  /// Shortens the next flush.
  public WriteBack prepareWriteBack() {
    return new WriteBack(log.closed ? null : log.segments.active().retainOpenFile());
  }

  /// Moves [#recoveryPoint] after `ticket` has run. Tickets may be completed in any order.
  public void completeFlush(FlushTicket ticket) {
    LogFlush flush = (LogFlush) ticket;
    log.flushUnfinished = false;
    flush.completeWrites();
    if (flush.lacksEpochs()) {
      log.epochs.markDirty();
    }
    if (flush.truncations() != log.truncations) {
      return;
    }
    log.journaled.onFlushed(flush.claim(), flush.activeSize());
    log.onFlushed(
        flush.upToOffset(), flush.firstUndecided(), flush.isFull() && !flush.lacksEpochs());
  }

  /// What the journal has to take so that all is durable; null where that needs a flush.
  public @Nullable Extent unjournaled() throws IOException {
    return log.closed || log.folderDirty
        ? null
        : log.journaled.uncovered(log.segments.active(), log.nextOffset);
  }

  /// Moves [#durableEnd] after the journal was synced.
  public void onJournaled(Extent extent) {
    log.journaled.onJournaled(extent);
    log.onDurable();
  }

  /// Writes again what lies behind the recovery point, the last `mostBytes` of it. After a failed
  /// sync Linux takes pages for clean that the device lacks, and no later sync writes them. Blocks.
  public void rewriteTail(long mostBytes) throws IOException {
    try (ScanMemory.Loan memory = log.environment.recovery().lend()) {
      log.segments.rewriteFrom(
          log.recoveryPoint, indexedBefore(log.recoveryPoint), mostBytes, memory.buffer());
    }
  }

  /// Flushes everything and closes the files: the next open needs no recovery, unless the disk is
  /// full and did not take the indexes. Blocks.
  public void close() throws IOException {
    FlushTicket last = beginClose(true);
    if (last != null) {
      last.run();
    }
    endClose(last);
  }

  /// The same in steps, so that the guard is free while the device is waited for. From here on the
  /// log takes nothing, and shows nothing.
  ///
  /// @param syncParent false where the caller makes the folder's own entry durable
  /// @return what to run before [#endClose]; null where the files are still as the last clean stop
  ///   left them: a node that stops has many logs that nobody has touched since its start
  public @Nullable FlushTicket beginClose(boolean syncParent) throws IOException {
    FlushTicket last = null;
    log.closed = true;
    if (!isAsLeft()) {
      log.parentDirty &= syncParent;
      log.segments.active().endTimeIndex();
      last = LogFlush.prepare(log, true, null);
    }
    return last;
  }

  /// Closes the files.
  public void endClose(@Nullable FlushTicket last) {
    if (last != null) {
      completeFlush(last);
    }
    abandon();
  }

  private boolean isAsLeft() {
    return log.asLeft
        && log.journaled.claim() == null
        && !log.epochs.isDirty(log.nextOffset)
        && log.snapshots.pending().isEmpty()
        && (log.nextOffset == 0 || log.snapshots.has(log.nextOffset));
  }

  /// Lets go of the files without writing (the log directory is offline, or a crash is played).
  public void abandon() {
    log.usage.leave();
    log.closed = true;
    log.segments.all().forEach(segment -> segment.closeFiles());
  }

  /// The folder was renamed. Any file opened from now on is looked for there.
  public void moved(Path to) {
    log.dir = to;
    log.snapshots.moved(to);
    log.segments.all().forEach(segment -> segment.moved(to));
  }

  private void onRebuilt() {
    log.usage.markActive();
    log.accountProducers();
    checkInvariants();
  }

  private void checkInvariants() {
    Invariant.check(
        log.logStartOffset <= log.nextOffset && log.segments.first().baseOffset() <= log.nextOffset,
        "1");
    Invariant.check(
        log.indexedPoint <= log.recoveryPoint && log.recoveryPoint <= log.nextOffset, "2");
  }
}
