package io.millrace.log.segment;

import io.millrace.log.format.BatchHeader;
import io.millrace.log.format.BatchScanner;
import io.millrace.log.format.LogFiles;
import io.millrace.runtime.Disk;
import io.millrace.runtime.DiskFile;
import io.millrace.runtime.FileCopies;
import io.millrace.runtime.Invariant;
import io.millrace.runtime.ShortageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A part of a log: the batches from its base offset up to the next segment's, in one file, with
/// its indexes. The last segment of a log is the active one and takes the appends.
///
/// Invariants: batches lie without gaps from position 0 to [#size]; offsets grow; no offset is more
/// than [Integer#MAX_VALUE] above the base offset.
public final class Segment {

  /// What was appended last, up to this size, is taken to be in the page cache still.
  static final int RECENT_BYTES = 1 << 20;

  private final Disk disk;
  private final long baseOffset;
  private final SegmentIndexes indexes;
  private final SegmentTimes times;
  private final RecentBatches recent;
  private final SegmentCorruption corruption = new SegmentCorruption();
  private final SegmentSearch search;
  private final SegmentIndexer indexer;
  private final long createdMs;
  private final long jitterMs;
  private Path dir;
  private @Nullable DiskFile file;

  /// Whether the open file had other names when it was opened.
  private boolean readOnly;

  /// Whether somebody wanted the file since the last look ([#releaseIdleFiles]).
  private boolean fileWanted;

  private int size;

  /// Where the appends of this process began.
  private int appendedFrom;

  private Segment(
      Disk disk,
      Path dir,
      long baseOffset,
      ScanMemory lookups,
      SegmentIndexes indexes,
      long createdMs,
      long jitterMs) {
    this.disk = disk;
    this.dir = dir;
    this.baseOffset = baseOffset;
    this.indexes = indexes;
    this.times = new SegmentTimes(indexes.times());
    this.recent = new RecentBatches(baseOffset);
    this.search = new SegmentSearch(this, lookups, recent);
    this.indexer = new SegmentIndexer(this, disk, lookups, indexes, times);
    this.createdMs = createdMs;
    this.jitterMs = jitterMs;
  }

  /// Makes the files of a new, empty segment.
  public static Segment create(
      Disk disk, Path dir, long baseOffset, long createdMs, long jitterMs, ScanMemory lookups)
      throws IOException {
    try {
      SegmentIndexes indexes = SegmentIndexes.create(disk, dir, baseOffset, lookups);
      Segment segment = new Segment(disk, dir, baseOffset, lookups, indexes, createdMs, jitterMs);
      DiskFile log = segment.writableFile();
      if (log.size() > 0) {
        log.truncate(0);
      }
      segment.times.clear(baseOffset);
      segment.releaseIndexFiles();
      return segment;
    } catch (ShortageException e) {
      // The log may grow past this offset before there is room for a segment that begins here.
      for (String suffix : List.of(LogFiles.LOG, LogFiles.OFFSET_INDEX, LogFiles.TIME_INDEX)) {
        disk.delete(LogFiles.file(dir, baseOffset, suffix));
      }
      throw e;
    }
  }

  /// Takes the files as they are found; nothing but their sizes is read. A missing index counts as
  /// empty.
  ///
  /// @param names of all files in `dir`
  public static Segment open(
      Disk disk,
      Path dir,
      Set<String> names,
      long baseOffset,
      long createdMs,
      long jitterMs,
      ScanMemory lookups)
      throws IOException {
    SegmentIndexes indexes = SegmentIndexes.open(disk, dir, names, baseOffset, lookups);
    Segment segment = new Segment(disk, dir, baseOffset, lookups, indexes, createdMs, jitterMs);
    long size = disk.size(segment.path(LogFiles.LOG));
    if (size > Integer.MAX_VALUE) {
      throw new IOException(segment.path(LogFiles.LOG) + ": larger than 2 GiB");
    }
    segment.size = (int) size;
    segment.appendedFrom = (int) size;
    return segment;
  }

  public long baseOffset() {
    return baseOffset;
  }

  /// Bytes of batches.
  public int size() {
    return size;
  }

  public OffsetIndex offsetIndex() {
    return indexes.offsets();
  }

  public TimeIndex timeIndex() {
    return indexes.times();
  }

  public RecentBatches recent() {
    return recent;
  }

  public SegmentIndexer indexer() {
    return indexer;
  }

  public SegmentSearch search() {
    return search;
  }

  /// What is known to be corrupt in it; walks over its batches pass that by.
  public SegmentCorruption corruption() {
    return corruption;
  }

  /// Whether Kafka appended to it last and did not close it.
  ///
  /// @param segmentIndexBytes the topic's `segment.index.bytes`
  public boolean hasPaddedIndexes(int segmentIndexBytes) throws IOException {
    return indexes.arePadded(segmentIndexBytes);
  }

  public Path path(String suffix) {
    return LogFiles.file(dir, baseOffset, suffix);
  }

  /// The file of batches for reads and syncs, opened when first needed.
  public DiskFile file() throws IOException {
    fileWanted = true;
    DiskFile open = file;
    if (open == null) {
      Path path = path(LogFiles.LOG);
      readOnly = disk.isShared(path);
      open = readOnly ? disk.openForRead(path) : disk.open(path);
      file = open;
    }
    return open;
  }

  /// As [#file], for writes. A file that has other names is replaced by a copy, which blocks.
  public DiskFile writableFile() throws IOException {
    if (isShared()) {
      closeFiles();
      FileCopies.unshare(disk, path(LogFiles.LOG));
    }
    return file();
  }

  private boolean isShared() throws IOException {
    file();
    return readOnly;
  }

  /// As [#file] with a reference for the caller, but null where the file would have to be opened.
  public @Nullable DiskFile retainOpenFile() {
    if (file != null) {
      file.retain();
    }
    return file;
  }

  /// The file with a reference for the caller, if the bytes from `position` on are surely in the
  /// page cache; otherwise null.
  public @Nullable DiskFile retainIfRecent(int position) {
    if (file == null || !isRecent(position) || file.isIdle()) {
      return null;
    }
    fileWanted = true;
    return retainOpenFile();
  }

  /// Whether what lies from `position` on was appended a moment ago.
  public boolean isRecent(int position) {
    return position >= appendedFrom && size - position <= RECENT_BYTES;
  }

  /// Appends whole batches whose offsets are set. `bytes[position, position + length)` is written
  /// with one call; then indexes and timestamps follow.
  ///
  /// @throws ShortageException when the segment is as it was before
  public void append(ByteBuffer bytes, int position, int length, int indexIntervalBytes)
      throws IOException {
    DiskFile target = writableFile();
    bytes.clear().limit(position + length).position(position);
    try {
      target.write(bytes, size);
    } catch (ShortageException e) {
      // A part of it may lie there, which a shorter batch would not cover.
      target.truncate(size);
      throw e;
    } finally {
      bytes.clear();
    }
    for (int at = position; at < position + length; ) {
      int batchSize = BatchHeader.sizeInBytes(bytes, at);
      indexer.noteBatch(
          BatchHeader.baseOffset(bytes, at),
          BatchHeader.lastOffset(bytes, at),
          BatchHeader.maxTimestamp(bytes, at),
          size,
          batchSize,
          indexIntervalBytes);
      size += batchSize;
      at += batchSize;
    }
  }

  /// Largest timestamp of a batch, -1 when there is none. For a segment that was found on disk it
  /// is the last entry of the time index, which closing wrote.
  public long maxTimestamp() throws IOException {
    return times.max();
  }

  /// Last offset of the batch with the largest timestamp.
  public long maxTimestampOffset() throws IOException {
    return times.maxOffset();
  }

  /// Of the first batch, -1 where it has none.
  public long firstTimestamp() throws IOException {
    return times.first(this);
  }

  /// Bytes of the larger index file.
  public int indexBytes() {
    return indexes.largest();
  }

  /// The bytes from the start for which [#retentionTimestamp] is known to cover every record.
  public int timesVerifiedSize() {
    return times.verifiedSize;
  }

  /// @param recordTimestampMs the largest that the headers below `position` may not show, or -1
  public void onTimesVerified(int position, long recordTimestampMs) {
    times.verifiedSize = position;
    times.recordMax = Math.max(times.recordMax, recordTimestampMs);
  }

  /// What retention goes by: the largest timestamp, or when the file was last written.
  public long retentionTimestamp() throws IOException {
    long timestamp = maxTimestamp();
    return timestamp >= 0 ? Math.max(timestamp, times.recordMax) : modifiedMs();
  }

  /// When the file was last written.
  public long modifiedMs() throws IOException {
    // A cleanup of empty files may have removed it.
    return disk.exists(path(LogFiles.LOG)) ? disk.lastModifiedMs(path(LogFiles.LOG)) : createdMs;
  }

  /// Whether appending a batch up to `lastOffset` asks for a new segment first.
  public boolean mustRoll(
      int length,
      long lastOffset,
      long maxTimestampAppended,
      long nowMs,
      int segmentBytes,
      long segmentMs,
      int indexBytes)
      throws IOException {
    if (size == 0) {
      return !fits(lastOffset);
    }
    return size > segmentBytes - length
        || ageMs(nowMs, maxTimestampAppended) > segmentMs - Math.min(jitterMs, segmentMs)
        || indexes.isFull(indexBytes)
        || !fits(lastOffset)
        // A new segment is cheaper than a copy of this one.
        || isShared();
  }

  private boolean fits(long lastOffset) {
    return lastOffset - baseOffset <= Integer.MAX_VALUE;
  }

  /// By the records' own time where the first batch has one (KIP-33), else since creation.
  private long ageMs(long nowMs, long timestamp) throws IOException {
    long first = times.first(this);
    return first >= 0 ? timestamp - first : nowMs - createdMs;
  }

  /// A scanner over the segment's batches from `position` on.
  public BatchScanner scan(int position, int bufferBytes, boolean verify) throws IOException {
    return new BatchScanner(file(), position, size, bufferBytes, verify);
  }

  /// The same through a buffer that is lent.
  public BatchScanner scan(int position, ByteBuffer buffer, boolean verify) throws IOException {
    return new BatchScanner(file(), position, size, buffer, verify);
  }

  /// Cuts the file at a batch border and the indexes at the offset that the border stands for.
  public void truncateToPosition(int position, long offset) throws IOException {
    Invariant.check(position <= size, "cut at %s of %s", position, size);
    OffsetIndex.Entry entry = offsetIndex().floor(offset);
    int keep = entry.index() + 1;
    if (entry.index() >= 0 && entry.position() >= position) {
      keep--;
    }
    offsetIndex().truncate(keep);
    timeIndex().truncateTo(offset);
    indexes.transactions().truncateTo(offset);
    writableFile().truncate(position);
    size = position;
    times.verifiedSize = Math.min(times.verifiedSize, position);
    corruption.cut(position);
    recent.clear();
    search.forgetLookups();
    if (position == 0) {
      times.forgetFirst();
    }
    indexer.remeasure();
  }

  /// Recovery has noted all batches; the file ends at `position`.
  void endRebuild(int position, boolean cut) throws IOException {
    if (cut) {
      writableFile().truncate(position);
      // Else what was cut could come back behind what is appended next.
      file().sync();
    }
    size = position;
    if (position == 0) {
      times.forgetFirst();
    }
  }

  /// Entries that were written to the transaction index.
  public int abortedCount() {
    return indexes.transactions().file().entries();
  }

  /// Whether it has an abort marker, including those whose index entry is not written yet.
  public boolean hasAborted() {
    return indexes.transactions().file().allEntries() > 0;
  }

  public void addAborted(AbortedTransaction aborted) throws IOException {
    indexes.transactions().append(aborted);
  }

  /// @return whether later segments need not be asked
  public boolean collectAborted(long startOffset, long endOffset, List<AbortedTransaction> found)
      throws IOException {
    return indexes.transactions().collect(startOffset, endOffset, found);
  }

  /// Drops the entries whose marker lies at or above `offset`; they are found again by replay.
  public void truncateAborted(long offset) throws IOException {
    indexes.transactions().truncateTo(offset);
  }

  /// Adds the last entry of the time index, when no more appends will come.
  public void endTimeIndex() throws IOException {
    if (times.max() >= 0) {
      timeIndex().maybeAppend(times.max(), times.maxOffset());
    }
  }

  /// Adds what a full flush has to do with the indexes. Makes no disk call.
  public void prepareIndexFlush(List<IndexFlush> flushes) {
    indexes.prepareFlush(flushes);
  }

  /// Ends a flush's writes to the indexes, before their files are replaced or renamed.
  public void settleFlush() throws IOException {
    indexes.settle();
  }

  /// The index files, for a sync.
  public List<DiskFile> indexFiles() throws IOException {
    return indexes.files();
  }

  /// Makes the file of batches and the indexes durable. Blocks.
  public void sync() throws IOException {
    file().sync();
    for (DiskFile index : indexFiles()) {
      index.sync();
    }
  }

  /// The segment takes no more appends: memory that only those need is given back.
  public void seal() throws IOException {
    endTimeIndex();
    indexes.write();
    recent.clear();
  }

  /// Gives its files the suffix `.deleted`.
  ///
  /// @return the files under their new names
  public List<Path> markDeleted() throws IOException {
    settleFlush();
    List<Path> renamed = new ArrayList<>(4);
    Path from = path(LogFiles.LOG);
    if (disk.exists(from)) {
      Path to = path(LogFiles.LOG + LogFiles.DELETED);
      disk.rename(from, to);
      renamed.add(to);
    }
    indexes.markDeleted(dir, renamed);
    closeFiles();
    return renamed;
  }

  /// The folder was renamed.
  public void moved(Path to) {
    dir = to;
    if (file != null) {
      file.renamed(path(LogFiles.LOG));
    }
    indexes.moved(to);
  }

  /// Gives the index files back until an entry is asked for or written: a node may have more logs
  /// than files it may open.
  public void releaseIndexFiles() {
    indexes.close();
  }

  /// Gives back what nobody has wanted since the last call: consumers that read far back would
  /// otherwise leave every segment of a log open, and idle logs their last.
  ///
  /// @param idle gets a reference to each of these files, so that the caller can close them without
  ///   the guard
  public void releaseIdleFiles(List<DiskFile> idle) {
    if (!fileWanted) {
      int first = idle.size();
      if (file != null) {
        idle.add(file);
      }
      indexes.listOpen(idle);
      idle.subList(first, idle.size()).forEach(DiskFile::retain);
      closeFiles();
    }
    fileWanted = false;
  }

  public boolean isOpen() {
    return file != null || indexes.isOpen();
  }

  /// Gives the files back; answers that are on their way keep theirs open.
  public void closeFiles() {
    if (file != null) {
      file.release();
      file = null;
    }
    indexes.close();
    search.forgetLookups();
    recent.shrink();
  }
}
