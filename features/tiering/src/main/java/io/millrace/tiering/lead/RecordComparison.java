package io.millrace.tiering.lead;

import io.millrace.log.LogRead;
import io.millrace.log.format.BatchHeader;
import io.millrace.log.format.BatchScanner;
import io.millrace.runtime.DiskFile;
import io.millrace.tiering.catalog.LocalLog;
import io.millrace.tiering.host.TierHost;
import io.millrace.tiering.read.Chain;
import io.millrace.tiering.read.TierView;
import io.millrace.tiering.store.Completion;
import io.millrace.tiering.store.DamagedObjectException;
import io.millrace.tiering.store.transfer.Call;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager.IndexType;

/// Finds how far stored segments have the records of the leader's log. A cluster that is restored
/// from disk snapshots reuses offsets and leader epochs, so only the records themselves show that.
///
/// Histories that have diverged do not join again. The last batch of each segment is therefore
/// compared, newest first, until one matches. Without a restore, that takes one small download. A
/// missing or damaged segment is no copy of local records, and counts as a mismatch.
record RecordComparison(Reign reign, Chain.Extent log) implements LocalLog.Comparison {

  private static final long NO_MATCH = -1;
  private static final int BUFFER_BYTES = 1 << 16;

  @Override
  public void findCommonEnd(List<RemoteLogSegmentMetadata> ascending, Completion<Long> then) {
    compareNext(ascending.reversed().stream().filter(this::endsOnDisk).iterator(), then);
  }

  private boolean endsOnDisk(RemoteLogSegmentMetadata segment) {
    return segment.segmentSizeInBytes() > 0
        && segment.endOffset() >= log.localStartOffset()
        && segment.endOffset() < log.logEndOffset();
  }

  private void compareNext(Iterator<RemoteLogSegmentMetadata> segments, Completion<Long> then) {
    if (!segments.hasNext()) {
      then.onDone(log.localStartOffset());
      return;
    }
    RemoteLogSegmentMetadata segment = segments.next();
    TierHost host = reign.host();
    Call<byte[]> index = read -> host.store().readIndex(segment, IndexType.OFFSET, read);
    index
        .flatMap(entries ->
            host.download(segment, lastPosition(entries), host.files(), this::compareLastBatch))
        .retry(DamagedObjectException.class, DamagedObjectException.READ_ATTEMPTS)
        .recover(DamagedObjectException.class, Call.of(NO_MATCH))
        .recover(NoSuchFileException.class, Call.of(NO_MATCH))
        .start(
            reign.then(
                end -> {
                  if (end == NO_MATCH) {
                    compareNext(segments, then);
                  } else {
                    then.onDone(end);
                  }
                },
                then));
  }

  private static int lastPosition(byte[] offsetIndex) {
    int at = offsetIndex.length - Integer.BYTES;
    return at < 0 ? 0 : ByteBuffer.wrap(offsetIndex).getInt(at);
  }

  /// Blocks.
  ///
  /// @return the offset after the last batch that has records, or [#NO_MATCH]
  private long compareLastBatch(DiskFile file) throws IOException {
    var batches = new BatchScanner(file, 0, file.size(), BUFFER_BYTES, false);
    long position = file.size();
    while (batches.next()) {
      if (batches.magic() < 2 || BatchHeader.recordCount(batches.header(), batches.at()) > 0) {
        position = batches.position();
      }
    }
    batches.seek(position);
    if (!batches.next()) {
      return NO_MATCH;
    }
    try {
      RecordBatch last =
          MemoryRecords.readableRecords(batches.whole().slice(batches.at(), batches.size()))
              .firstBatch();
      return isInLog(last) ? last.nextOffset() : NO_MATCH;
    } catch (KafkaException _) {
      return NO_MATCH;
    }
  }

  private boolean isInLog(RecordBatch stored) throws IOException {
    LogRead read =
        TierView.ask(
            reign.partition(),
            local -> local.read(stored.lastOffset(), 1, local.logEndOffset(), true));
    return switch (read) {
      case null -> throw Upload.overtaken();
      case LogRead.Failed failed -> throw failed.cause();
      case LogRead.Empty _, LogRead.Refused _ -> false;
      case LogRead.Data data ->
          data.loadRecords().firstBatch() instanceof RecordBatch local && isSame(stored, local);
    };
  }

  /// Compaction may have removed records from either batch, and changed their encoding.
  static boolean isSame(RecordBatch stored, RecordBatch local) {
    Set<Content> storedRecords = contentOf(stored);
    Set<Content> localRecords = contentOf(local);
    return stored.lastOffset() == local.lastOffset()
        && stored.partitionLeaderEpoch() == local.partitionLeaderEpoch()
        && stored.producerId() == local.producerId()
        && !localRecords.isEmpty()
        && (localRecords.containsAll(storedRecords) || storedRecords.containsAll(localRecords));
  }

  private record Content(long offset, SimpleRecord record) {}

  private static Set<Content> contentOf(RecordBatch batch) {
    Set<Content> records = new HashSet<>();
    batch.forEach(each -> records.add(new Content(each.offset(), new SimpleRecord(each))));
    return records;
  }
}
