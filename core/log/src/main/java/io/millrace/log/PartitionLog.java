package io.millrace.log;

import io.millrace.log.append.AppendOrigin;
import io.millrace.log.append.AppendOutcome;
import io.millrace.log.append.BatchFraming;
import io.millrace.log.budget.LogUsage;
import io.millrace.log.config.LogConfig;
import io.millrace.log.epoch.LeaderEpochs;
import io.millrace.log.format.BatchHeader;
import io.millrace.log.segment.AbortedTransaction;
import io.millrace.log.segment.CorruptIndexException;
import io.millrace.log.segment.CorruptRange;
import io.millrace.log.segment.ScanMemory;
import io.millrace.log.segment.Segment;
import io.millrace.log.shutdown.Freshness;
import io.millrace.log.shutdown.Integrity;
import io.millrace.log.writeback.LogPace;
import io.millrace.runtime.DiskFile;
import io.millrace.runtime.FileSlice;
import io.millrace.runtime.Invariant;
import io.millrace.runtime.ShortageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// One replica's log: segments of batches with ascending offsets, in Kafka's files.
///
/// Not thread-safe: every method is called under its owner's guard (the partition's monitor, Raft's
/// thread), except where said. No method waits for the device except those that say "blocks";
/// appends and reads go through the page cache.
///
/// [LogOffsets] and [FlushProgress] assert the invariants. Offsets before the first segment are
/// remote. Only [RangeRepair] writes below the recovery point, and it writes the original bytes.
public final class PartitionLog implements LogView {

  private final StoredLog log;
  private final LogHead head;
  private final FlushProgress progress;
  private final CleanupBounds bounds = new CleanupBounds();
  private final RecordRemoval removal;
  private final LogAppender appender;
  private final LogReader reader;
  private final LogFlusher flusher;
  private final ProducerStates producers;
  private final Compactable compactable;
  private final Tierable tierable;

  private PartitionLog(LogRecovery.Result recovered) {
    this.log = recovered.log();
    this.head = recovered.head();
    this.progress =
        new FlushProgress(
            log.offsets, log.clock, recovered.recoveryPoint(), recovered.decidedPoint());
    if (log.producers.transactionalEnd() > recovered.recoveryPoint()) {
      progress.onMarkers(recovered.recoveryPoint(), log.producers.transactionalEnd());
    }
    this.removal = new RecordRemoval(this);
    this.appender = new LogAppender(log, progress, removal);
    this.reader = new LogReader(log);
    this.flusher = new LogFlusher(log, progress);
    this.producers = new ProducerStates(log);
    this.compactable = new Compactable(log, progress, bounds, removal);
    this.tierable = new Tierable(log, progress, bounds, this);
  }

  /// Opens or creates the log in `dir`, after whatever recovery `state` asks for. Blocks, possibly
  /// for long: belongs on workers.
  public static PartitionLog open(
      LogEnvironment environment, Path dir, LogConfig config, LogOpenState state)
      throws IOException {
    LogRecovery.Result recovered = new LogRecovery(environment, dir, config, state).run();
    PartitionLog opened = new PartitionLog(recovered);
    opened.onRebuilt();
    if (opened.checkpointOffset() < state.recoveryPoint()) {
      // What is appended from here on must not be trusted for what was there before.
      environment.reports().recoveryPointLowered(opened);
    }
    return opened;
  }

  @Override
  public Path dir() {
    return log.dir();
  }

  /// From `partition.metadata`; [Uuid#ZERO_UUID] when the folder has none. Any thread.
  public Uuid topicId() {
    return log.folder.topicId();
  }

  @Override
  public LogConfig config() {
    return log.config();
  }

  /// Takes effect from the next append on.
  public void updateConfig(LogConfig config) {
    log.updateConfig(config);
    head.onConfigChanged();
    log.usage.markActive();
  }

  @Override
  public long logStartOffset() {
    return log.offsets.start();
  }

  @Override
  public long localStartOffset() {
    return log.localStartOffset();
  }

  @Override
  public long firstSegmentOffset() {
    return log.segments.first().baseOffset();
  }

  @Override
  public long logEndOffset() {
    return log.offsets.end();
  }

  /// Everything below is durable in the segments.
  public long recoveryPoint() {
    return progress.recoveryPoint();
  }

  /// Everything below survives a power failure, in the segments or in the directory's journal.
  public long durableEnd() {
    return progress.durableEnd();
  }

  /// The offset below which records may count towards the high watermark: the durable end, unless
  /// the topic has write caching.
  public long acknowledgedEnd() {
    return progress.acknowledgedEnd(log.config());
  }

  /// Whether acknowledgements wait for syncs of this log, for all records or for its transaction
  /// markers.
  public boolean awaitsSyncs() {
    return progress.awaitsSyncs(log.config());
  }

  @Override
  public long checkpointOffset() {
    return Math.min(progress.indexedPoint(), log.damage.firstOffset());
  }

  @Override
  public int latestEpoch() {
    return log.epochs().latestEpoch();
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
    return log.offsets.truncations();
  }

  /// Takes over what the batches copied from `original` do not tell: its settings, its start, and
  /// the epochs that no batch followed.
  public void adopt(PartitionLog original) {
    log.updateConfig(original.config());
    incrementLogStartOffset(original.logStartOffset());
    original.log.epochs().forEach(log.epochs()::assign);
  }

  @Override
  public long nowMs() {
    return log.nowMs();
  }

  @Override
  public LeaderEpochs epochs() {
    return log.epochs();
  }

  @Override
  public ProducerStates producers() {
    return producers;
  }

  public RecordRemoval removal() {
    return removal;
  }

  /// The live start and end offsets, for hot paths to keep.
  public LogOffsets offsets() {
    return log.offsets;
  }

  public LogFlusher flusher() {
    return flusher;
  }

  public Retention retention(long nowMs, long highWatermark) {
    return new Retention(log, progress, bounds, this, nowMs, highWatermark);
  }

  LogTruncation truncation() {
    return new LogTruncation(log, progress, bounds, this);
  }

  public Trashable trashable() {
    return new Trashable(log, this);
  }

  public Tierable tierable() {
    return tierable;
  }

  public RangeRepair repairs() {
    return new RangeRepair(log, progress, bounds);
  }

  public SegmentInventory inventory() {
    return log.inventory;
  }

  public Compactable compactable() {
    return compactable;
  }

  @Override
  public long compactedBelow() {
    return compactable.compactedBelow();
  }

  @Override
  public List<CorruptRange> damage() {
    return log.damage.ranges();
  }

  @Override
  public @Nullable CorruptRange firstDamage() {
    return log.damage.first();
  }

  @Override
  public long knownEnd() {
    CorruptRange damaged = log.damage.atLogEnd();
    return damaged == null || damaged.lost() ? log.offsets.end() : damaged.firstOffset();
  }

  /// What the start has found of what was promised before. Any thread.
  public Integrity integrity() {
    return log.damage.integrity();
  }

  public LogHead head() {
    return head;
  }

  public Freshness freshness() {
    return log.folder.freshness();
  }

  /// Sets [#freshness], also for the next start unless the disk is full.
  public void markFreshness(Freshness freshness) throws IOException {
    log.folder.markFreshness(freshness, !log.isClosed());
  }

  /// Position in its segment of the last indexed batch at or below `offset`.
  public int indexedBefore(long offset) throws IOException {
    Segment segment = log.segments.get(log.segments.floorOrFirst(offset));
    try {
      return segment.search().before(offset);
    } catch (CorruptIndexException e) {
      return 0;
    }
  }

  @Override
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
    return log.offsets.start() == log.offsets.end()
        && BatchFraming.sizeAt(bytes, position, position + length) > 0
        && BatchHeader.baseOffset(bytes, position) < log.offsets.start()
        && BatchHeader.lastOffset(bytes, position) >= log.offsets.start();
  }

  /// Begins this empty log again with a batch that spans its start ([#isSpannedBy]); the start
  /// stays. Blocks.
  ///
  /// @return as [#appendAsFollower]
  public AppendOutcome beginWithin(ByteBuffer batch, int leaderEpoch) throws IOException {
    long start = log.offsets.start();
    truncation().fullyTo(BatchHeader.baseOffset(batch, 0));
    AppendOutcome outcome = appendAsFollower(batch, 0, batch.limit(), leaderEpoch);
    incrementLogStartOffset(Math.min(start, log.offsets.end()));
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
  public List<AbortedTransaction> abortedTransactions(long from, long to) throws IOException {
    return reader.abortedTransactions(from, to);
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
    truncation().to(offset);
    onRebuilt();
    return log.offsets.end();
  }

  /// Drops everything and starts again, empty, at `offset`. Blocks.
  public void truncateFullyAndStartAt(long offset) throws IOException {
    truncation().fullyTo(offset);
    onRebuilt();
  }

  /// Raises the log start offset (delete-records, or following the leader's). Nothing is removed
  /// before [Retention#apply].
  ///
  /// @return whether it moved
  public boolean incrementLogStartOffset(long offset) {
    head.onDeletedBelow(offset);
    if (offset <= log.offsets.start()) {
      return false;
    }
    log.offsets.moveStart(offset);
    log.usage.markActive();
    log.damage.dropBelow(offset);
    log.epochs().truncateFromStart(offset);
    log.producers.onLogStartOffset(offset);
    return true;
  }

  /// Closes the active segment and starts the next one at the log end. Does nothing on an empty
  /// active segment.
  public void roll() throws IOException {
    if (log.segments.active().size() > 0) {
      log.roll(log.offsets.end());
    }
  }

  @Override
  public @Nullable FutureSegment futureSegment() {
    return log.futureSegment();
  }

  /// Lets retention delete an active segment whose records are all below the log start offset.
  public void rollIfTrimmed() throws IOException {
    if (log.offsets.start() == log.offsets.end() && log.damage.isEmpty()) {
      log.tryRollForDeletion();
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
    return appender.shortage();
  }

  /// Whether there is nothing to flush, repair or close.
  public boolean isIdle() {
    return !flusher.needsFullFlush()
        && !flusher.fullFlushDue()
        && log.inventory.isComplete()
        && log.segments.all().stream().noneMatch(Segment::isOpen);
  }

  public LogUsage usage() {
    return log.usage;
  }

  /// How fast the log may be written.
  public LogPace pace() {
    return progress.pace();
  }

  /// Writes again what lies behind the recovery point, the last `mostBytes` of it. After a failed
  /// sync Linux takes pages for clean that the device lacks, and no later sync writes them. Blocks.
  public void rewriteTail(long mostBytes) throws IOException {
    try (ScanMemory.Loan memory = log.environment.recovery().lend()) {
      log.segments.rewriteFrom(
          progress.recoveryPoint(),
          indexedBefore(progress.recoveryPoint()),
          mostBytes,
          memory.buffer());
    }
  }

  /// Flushes everything and closes the files: the next open needs no recovery, unless the disk is
  /// full and did not take the indexes. Blocks.
  public void close() throws IOException {
    FlushTicket last = flusher.beginClose(true);
    if (last != null) {
      last.run();
    }
    endClose(last);
  }

  /// Closes the files.
  public void endClose(@Nullable FlushTicket last) {
    if (last != null) {
      flusher.completeFlush(last);
    }
    abandon();
  }

  /// Lets go of the files without writing (the log directory is offline, or a crash is played).
  public void abandon() {
    log.usage.leave();
    log.markClosed();
    log.segments.all().forEach(segment -> segment.closeFiles());
  }

  /// The folder was renamed. Any file opened from now on is looked for there.
  public void moved(Path to) {
    log.folder.onMoved(to);
    log.snapshots.moved(to);
    log.segments.all().forEach(segment -> segment.moved(to));
  }

  private void onRebuilt() {
    log.usage.markActive();
    log.accountProducers();
    Invariant.check(firstSegmentOffset() <= logEndOffset(), "the first segment is above the end");
  }
}
