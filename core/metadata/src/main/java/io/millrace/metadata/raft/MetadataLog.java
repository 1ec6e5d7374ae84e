package io.millrace.metadata.raft;

import io.millrace.log.FlushTicket;
import io.millrace.log.LogEnvironment;
import io.millrace.log.LogOpenState;
import io.millrace.log.LogRead;
import io.millrace.log.LogReports;
import io.millrace.log.PartitionLog;
import io.millrace.log.append.AppendOrigin;
import io.millrace.log.append.AppendOutcome;
import io.millrace.log.config.LogConfig;
import io.millrace.log.epoch.EpochEnd;
import io.millrace.log.segment.CorruptRange;
import io.millrace.metadata.identity.CommitPoint;
import io.millrace.metadata.identity.QuorumGeneration;
import io.millrace.runtime.DiskFullException;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.ShortageException;
import io.millrace.runtime.World;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.raft.Isolation;
import org.apache.kafka.raft.KafkaRaftClient;
import org.apache.kafka.raft.LogAppendInfo;
import org.apache.kafka.raft.LogFetchInfo;
import org.apache.kafka.raft.LogOffsetMetadata;
import org.apache.kafka.raft.MetadataLogConfig;
import org.apache.kafka.raft.RaftLog;
import org.apache.kafka.raft.ValidOffsetAndEpoch;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.apache.kafka.snapshot.RawSnapshotReader;
import org.apache.kafka.snapshot.RawSnapshotWriter;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// `__cluster_metadata-0`: Kafka's `RaftLog` over a [PartitionLog] and [SnapshotFiles], with the
/// meaning of Kafka's `KafkaRaftLog`.
///
/// Owned by the loop `raft`; [#endOffset], [#highWatermark] and the snapshot queries may be called
/// from any thread. A disk that fails stops the node: every failure leaves as an
/// [UncheckedIOException] through `KafkaRaftClient.poll`. A full disk does not: see [SpaceReserve].
///
/// Invariants:
/// 1. `logStartOffset <= highWatermark <= logEndOffset`.
/// 2. What [#endOffset] shows is durable where this node leads: [#appendAsLeader] syncs before it
///    returns. `KafkaRaftClient` raises the end offset before it calls [#flush], so that a quorum
///    of one would otherwise show as committed what a power cut could still take back.
/// 3. A log that begins above 0 has a snapshot at or above its start.
public final class MetadataLog implements RaftLog {

  public static final TopicPartition PARTITION = Topic.CLUSTER_METADATA_TOPIC_PARTITION;
  public static final String FOLDER = PARTITION.toString();

  /// For the error of a start without a usable metadata log.
  public static final String RECOVERY_ADVICE =
      "Keep all other files. If another controller has the metadata, start once with --cluster-id"
          + " and --no-initial-controllers to fetch it. Otherwise restore __cluster_metadata-0"
          + " from a stopped broker or, as a last resort, from a backup, which undoes later changes"
          + " to topics, settings and ACLs. See \"Restore the metadata\" in docs/operate/recovery.md.";

  private static final Logger LOG = LoggerFactory.getLogger(MetadataLog.class);
  private static final short NO_PRODUCE_VERSION = Short.MAX_VALUE;

  /// What one fetch of a peer gets at most, log or snapshot, whatever it asks for: it is read into
  /// memory. As much as Kafka's controllers ask for by default; a single batch may be larger.
  static final int MOST_FETCHED_BYTES = 8 << 20;

  private final World world;
  private final PartitionLog log;
  private final SnapshotFiles snapshots;
  private final SpaceReserve reserve;
  private final MetadataRetention retention;
  private IntConsumer onLeaderSync = _ -> {};
  private LongConsumer onCut = _ -> {};
  private LongConsumer truncationCheck = _ -> {};
  private volatile LogOffsetMetadata endOffset;
  private volatile LogOffsetMetadata highWatermark;

  private MetadataLog(
      World world,
      EventLoop loop,
      PartitionLog log,
      SnapshotFiles snapshots,
      MetadataLogConfig config) {
    this.world = world;
    this.log = log;
    this.snapshots = snapshots;
    this.retention = new MetadataRetention(world, loop, log, snapshots, config);
    this.reserve = new SpaceReserve(world.disk(), log.dir().resolveSibling("."));
    this.endOffset = new LogOffsetMetadata(log.logEndOffset());
    this.highWatermark = new LogOffsetMetadata(log.logStartOffset());
  }

  /// Opens or creates the log below `directory`. All of it is walked and checked, which costs a
  /// read of at most `metadata.max.retention.bytes`. Blocks.
  ///
  /// @throws IOException when it cannot be read, or is damaged in the middle: a hole in the
  ///   metadata cannot be walked around
  static MetadataLog open(World world, EventLoop loop, Path directory, MetadataLogConfig config)
      throws IOException {
    new SpaceReserve(world.disk(), directory).releaseIfFull();
    Path folder = directory.resolve(FOLDER);
    if (!world.disk().exists(folder)) {
      world.disk().createDirectories(folder);
      world.disk().syncDirectory(directory);
    }
    PartitionLog log =
        PartitionLog.open(
            new LogEnvironment(world, LogReports.NONE),
            folder,
            logConfig(config),
            LogOpenState.unknown(Uuid.METADATA_TOPIC_ID));
    if (!log.damage().isEmpty()) {
      CorruptRange damage = log.damage().getFirst();
      log.abandon();
      throw new IOException(
          "The metadata log in "
              + folder
              + " is damaged from offset "
              + damage.firstOffset()
              + " to "
              + (damage.nextOffset() - 1)
              + ". Move that folder out of the log directory. "
              + RECOVERY_ADVICE);
    }
    // The last process may have ended at a failed sync. Raft syncs after a batch or two.
    try {
      log.rewriteTail(2L * KafkaRaftClient.MAX_BATCH_SIZE_BYTES);
    } catch (ShortageException e) {
      // A full copy-on-write file system must not keep the node from starting.
    }
    SnapshotFiles snapshots = SnapshotFiles.recover(world.disk(), folder, log.logStartOffset());
    MetadataLog opened = new MetadataLog(world, loop, log, snapshots, config);
    // A follower may have died between fetching a snapshot and cutting its log.
    opened.truncateToLatestSnapshot();
    return opened;
  }

  /// @param listener told, with the leader's epoch, before a leader's append is synced
  void onLeaderSync(IntConsumer listener) {
    onLeaderSync = listener;
  }

  /// @param listener told, before the log grows again, the offset from which on nothing that was
  ///   read of it holds any more
  void onCut(LongConsumer listener) {
    onCut = listener;
  }

  /// @param check gets the new end offset before the log is truncated, and throws to prevent that
  void beforeTruncation(LongConsumer check) {
    truncationCheck = check;
  }

  /// Identifies the batch before the offset; null if the log does not have it.
  @Nullable CommitPoint pointAt(long offset) {
    if (offset <= log.logStartOffset() || offset > endOffset.offset()) {
      return null;
    }
    var batch = read(offset - 1, Isolation.UNCOMMITTED, 1).records.batchIterator().peek();
    return new CommitPoint(offset, batch.partitionLeaderEpoch(), (int) batch.checksum());
  }

  /// The time of the last batch; -1 without one.
  long lastTimestamp() {
    long end = log.logEndOffset();
    return end == log.logStartOffset()
        ? -1
        : read(end - 1, Isolation.UNCOMMITTED, 1).records.batchIterator().peek().maxTimestamp();
  }

  private static LogConfig logConfig(MetadataLogConfig config) {
    Integer internal = config.internalSegmentBytes();
    return LogConfig.DEFAULTS
        .with("segment.bytes", internal == null ? config.logSegmentBytes() : internal)
        .with("segment.ms", config.logSegmentMillis())
        .with("max.message.bytes", config.internalMaxBatchSizeInBytes())
        // Every append is synced before it counts, so recovery must not cut what it has promised.
        .with("flush.messages", 1)
        .with("retention.ms", -1)
        .with("retention.bytes", -1);
  }

  @Override
  public LogAppendInfo appendAsLeader(Records records, int epoch) {
    ByteBuffer bytes = bytesOf(records);
    int position = bytes.position();
    int length = bytes.remaining();
    LogAppendInfo info =
        appended(() ->
            log.appendAsLeader(
                bytes, position, length, epoch, AppendOrigin.RAFT_LEADER, NO_PRODUCE_VERSION));
    onLeaderSync.accept(epoch);
    sync(false);
    endOffset = new LogOffsetMetadata(log.logEndOffset());
    return info;
  }

  @Override
  public LogAppendInfo appendAsFollower(Records records, int epoch) {
    ByteBuffer bytes = bytesOf(records);
    int position = bytes.position();
    int length = bytes.remaining();
    LogAppendInfo info = appended(() -> log.appendAsFollower(bytes, position, length, epoch));
    endOffset = new LogOffsetMetadata(log.logEndOffset());
    return info;
  }

  private static ByteBuffer bytesOf(Records records) {
    if (records.sizeInBytes() == 0) {
      throw new IllegalArgumentException("append of nothing");
    }
    return ((MemoryRecords) records).buffer();
  }

  /// Appends; where the disk is full, retries with the reserve.
  private LogAppendInfo appended(Supplier<AppendOutcome> append) {
    AppendOutcome outcome = append.get();
    try {
      while (log.shortage() instanceof DiskFullException && reserve.spend()) {
        outcome = append.get();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    ShortageException shortage = log.shortage();
    if (shortage != null) {
      throw new UncheckedIOException(shortage);
    }
    return switch (outcome) {
      case AppendOutcome.Appended done -> new LogAppendInfo(done.firstOffset(), done.lastOffset());
      case AppendOutcome.Duplicate again ->
          throw new IllegalStateException("metadata has no producers: " + again);
      case AppendOutcome.Refused refused -> throw new CorruptRecordException(refused.message());
      case AppendOutcome.Failed failed -> throw new UncheckedIOException(failed.cause());
    };
  }

  SpaceReserve reserve() {
    return reserve;
  }

  @Override
  public LogFetchInfo read(long startOffset, Isolation isolation, int maxTotalBatchBytes) {
    long limit =
        switch (isolation) {
          case COMMITTED -> highWatermark.offset();
          case UNCOMMITTED -> endOffset.offset();
        };
    return switch (log.read(
        startOffset, Math.min(maxTotalBatchBytes, MOST_FETCHED_BYTES), limit, true)) {
      case LogRead.Data data -> {
        try {
          MemoryRecords records = data.loadRecords();
          long baseOffset = records.batchIterator().peek().baseOffset();
          yield new LogFetchInfo(records, new LogOffsetMetadata(baseOffset));
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      }
      case LogRead.Empty _ ->
          new LogFetchInfo(MemoryRecords.EMPTY, new LogOffsetMetadata(startOffset));
      case LogRead.Refused refused ->
          throw switch (refused.error()) {
            case OFFSET_OUT_OF_RANGE -> new OffsetOutOfRangeException(refused.message());
            default -> new CorruptRecordException(refused.message());
          };
      case LogRead.Failed failed -> throw new UncheckedIOException(failed.cause());
    };
  }

  @Override
  public int lastFetchedEpoch() {
    int latest = log.latestEpoch();
    return latest >= 0 ? latest : latestSnapshotId().map(OffsetAndEpoch::epoch).orElse(0);
  }

  @Override
  public OffsetAndEpoch endOffsetForEpoch(int epoch) {
    EpochEnd end = log.epochs().endOffsetFor(epoch, log.logEndOffset());
    if (!end.isDefined()) {
      return new OffsetAndEpoch(log.logEndOffset(), lastFetchedEpoch());
    }
    OffsetAndEpoch earliest = earliestSnapshotId().orElse(null);
    if (earliest != null && end.endOffset() == earliest.offset() && end.epoch() == epoch) {
      // The smallest epoch that the log knows: divergence begins at the oldest snapshot.
      return earliest;
    }
    return new OffsetAndEpoch(end.endOffset(), end.epoch());
  }

  @Override
  public LogOffsetMetadata endOffset() {
    return endOffset;
  }

  @Override
  public LogOffsetMetadata highWatermark() {
    return highWatermark;
  }

  @Override
  public long startOffset() {
    return log.logStartOffset();
  }

  @Override
  public void initializeLeaderEpoch(int epoch) {
    log.epochs().assign(epoch, log.logEndOffset());
  }

  @Override
  public void truncateTo(long offset) {
    truncationCheck.accept(offset);
    if (offset < highWatermark.offset()) {
      throw new IllegalArgumentException(
          "truncation to " + offset + ", below the high watermark " + highWatermark.offset());
    }
    try {
      log.truncateTo(offset);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    endOffset = new LogOffsetMetadata(log.logEndOffset());
    onCut.accept(offset);
  }

  @Override
  public boolean truncateToLatestSnapshot() {
    OffsetAndEpoch latest = latestSnapshotId().orElse(null);
    if (latest == null) {
      return false;
    }
    int epoch = Math.max(0, log.latestEpoch());
    if (latest.epoch() < epoch
        || (latest.epoch() == epoch && latest.offset() <= log.logEndOffset())) {
      return false;
    }
    LOG.info(
        "The snapshot {} is ahead of the log's end {}: starting again from it",
        latest,
        log.logEndOffset());
    try {
      if (log.logEndOffset() > 0
          && QuorumGeneration.of(log.logEndOffset()) < QuorumGeneration.of(latest.offset())) {
        SupersededLog.save(world.disk(), log.dir(), latest.offset());
      }
      log.truncateFullyAndStartAt(latest.offset());
      endOffset = new LogOffsetMetadata(latest.offset());
      highWatermark = new LogOffsetMetadata(latest.offset());
      // Below the start: the snapshot itself is to be read.
      onCut.accept(latest.offset() - 1);
      retention.deleteLater(snapshots.forgetBefore(latest));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return true;
  }

  @Override
  public void updateHighWatermark(LogOffsetMetadata offset) {
    long bounded = Math.max(log.logStartOffset(), Math.min(offset.offset(), log.logEndOffset()));
    if (bounded != offset.offset()) {
      LOG.warn("High watermark {} is outside the log; {} is used", offset.offset(), bounded);
    }
    highWatermark = new LogOffsetMetadata(bounded);
  }

  @Override
  public boolean deleteBeforeSnapshot(OffsetAndEpoch snapshotId) {
    return retention.deleteBefore(
        snapshotId, highWatermark.offset(), "a newer snapshot replaces it");
  }

  @Override
  public boolean maybeClean() {
    return retention.maybeClean(highWatermark.offset());
  }

  @Override
  public void flush(boolean forceFlushActiveSegment) {
    sync(forceFlushActiveSegment);
  }

  private void sync(boolean full) {
    if (!full && log.recoveryPoint() >= log.logEndOffset()) {
      return;
    }
    try {
      FlushTicket ticket = log.flusher().prepareFlush(full);
      ticket.run();
      log.flusher().completeFlush(ticket);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public TopicPartition topicPartition() {
    return PARTITION;
  }

  @Override
  public Uuid topicId() {
    return Uuid.METADATA_TOPIC_ID;
  }

  @Override
  public Optional<RawSnapshotWriter> createNewSnapshot(OffsetAndEpoch id) {
    if (id.offset() < log.logStartOffset()) {
      LOG.info("No snapshot {}: the log begins at {} already", id, log.logStartOffset());
      return Optional.empty();
    }
    if (id.offset() > highWatermark.offset()) {
      throw new IllegalArgumentException(
          "snapshot " + id + " above the high watermark " + highWatermark.offset());
    }
    if (validateOffsetAndEpoch(id.offset(), id.epoch()).kind() != ValidOffsetAndEpoch.Kind.VALID) {
      throw new IllegalArgumentException("snapshot " + id + " does not match the log's epochs");
    }
    // Followers fetch from a snapshot's offset on, so a batch has to begin there.
    long baseOffset = read(id.offset(), Isolation.COMMITTED, 1).startOffsetMetadata.offset();
    if (baseOffset != id.offset()) {
      throw new IllegalArgumentException(
          "snapshot " + id + " would split the batch that begins at " + baseOffset);
    }
    return createSnapshotFile(id);
  }

  /// For a snapshot of the leader, which will replace the log.
  @Override
  public Optional<RawSnapshotWriter> createNewSnapshotUnchecked(OffsetAndEpoch id) {
    truncationCheck.accept(id.offset());
    return createSnapshotFile(id);
  }

  private Optional<RawSnapshotWriter> createSnapshotFile(OffsetAndEpoch id) {
    if (snapshots.contains(id)) {
      return Optional.empty();
    }
    try {
      return Optional.of(snapshots.create(id));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public Optional<RawSnapshotReader> readSnapshot(OffsetAndEpoch id) {
    return snapshots.read(id);
  }

  @Override
  public Optional<RawSnapshotReader> latestSnapshot() {
    return snapshots.readLatest();
  }

  @Override
  public Optional<OffsetAndEpoch> latestSnapshotId() {
    return snapshots.latest();
  }

  @Override
  public Optional<OffsetAndEpoch> earliestSnapshotId() {
    return snapshots.earliest();
  }

  /// Nothing to do: a snapshot is known from the moment its writer has renamed the file.
  @Override
  public void onSnapshotFrozen(OffsetAndEpoch id) {}

  @Override
  public void close() {
    try {
      log.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
