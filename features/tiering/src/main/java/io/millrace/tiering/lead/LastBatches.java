package io.millrace.tiering.lead;

import io.millrace.log.LogRead;
import io.millrace.log.format.BatchHeader;
import io.millrace.log.format.BatchScanner;
import io.millrace.log.history.Batch;
import io.millrace.log.history.Comparison;
import io.millrace.log.history.Comparison.Reason;
import io.millrace.log.history.Comparison.Unknown;
import io.millrace.log.history.Histories;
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
import java.util.Iterator;
import java.util.List;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager.IndexType;
import org.jspecify.annotations.Nullable;

/// Reads the last batch of each stored segment, newest first, until the leader's log has one of
/// them. Without a restore of all disks, that takes one small download.
record LastBatches(Reign reign, Chain.Extent log) implements LocalLog.Comparer {
  private static final Comparison COMPACTED = new Unknown(Reason.COMPACTED, 0);
  private static final Comparison UNREADABLE = new Unknown(Reason.UNREADABLE, 0);
  private static final int BUFFER_BYTES = 1 << 16;

  @Override
  public void compare(List<RemoteLogSegmentMetadata> ascending, Completion<Comparison> then) {
    Comparison ends =
        Histories.compareEnds(
            ascending.stream().mapToLong(it -> it.endOffset() + 1).max().orElse(0),
            log.logEndOffset());
    next(
        ascending.reversed().stream()
            .filter(it ->
                it.endOffset() >= log.localStartOffset() && it.endOffset() < log.logEndOffset())
            .iterator(),
        ends instanceof Comparison.Ahead ? ends : Comparison.SAME,
        then);
  }

  /// @param later the result for the segments after these
  private void next(
      Iterator<RemoteLogSegmentMetadata> segments, Comparison later, Completion<Comparison> then) {
    if (!segments.hasNext()) {
      then.onDone(Histories.verifiedBelow(log.localStartOffset(), later));
      return;
    }
    RemoteLogSegmentMetadata segment = segments.next();
    compareLastBatch(segment)
        .start(
            reign.then(
                found -> {
                  if (found instanceof Comparison.Behind(long end)) {
                    // Compaction may have left empty batches after the last record.
                    Comparison rest =
                        end > segment.endOffset() ? later : Histories.join(COMPACTED, later);
                    then.onDone(Histories.verifiedBelow(end, rest));
                  } else {
                    next(segments, Histories.join(found, later), then);
                  }
                },
                then));
  }

  private Call<Comparison> compareLastBatch(RemoteLogSegmentMetadata segment) {
    if (segment.segmentSizeInBytes() == 0) {
      return Call.of(COMPACTED);
    }
    TierHost host = reign.host();
    Call<byte[]> index = read -> host.store().readIndex(segment, IndexType.OFFSET, read);
    return index
        .flatMap(entries ->
            host.download(segment, lastPosition(entries), host.files(), this::compareLastBatch))
        .retry(DamagedObjectException.class, DamagedObjectException.READ_ATTEMPTS)
        .recover(DamagedObjectException.class, Call.of(UNREADABLE))
        .recover(NoSuchFileException.class, Call.of(UNREADABLE));
  }

  private static int lastPosition(byte[] offsetIndex) {
    int at = offsetIndex.length - Integer.BYTES;
    return at < 0 ? 0 : ByteBuffer.wrap(offsetIndex).getInt(at);
  }

  /// Compares the last batch that has records. Blocks.
  ///
  /// @return `Behind`, with the batch's end, if the log has it
  private Comparison compareLastBatch(DiskFile file) throws IOException {
    var batches = new BatchScanner(file, 0, file.size(), BUFFER_BYTES, false);
    long position = file.size();
    while (batches.next()) {
      if (batches.magic() < 2 || BatchHeader.recordCount(batches.header(), batches.at()) > 0) {
        position = batches.position();
      }
    }
    batches.seek(position);
    if (!batches.next()) {
      return COMPACTED;
    }
    try {
      Batch stored =
          Batch.of(
              MemoryRecords.readableRecords(batches.whole().slice(batches.at(), batches.size()))
                  .firstBatch());
      Comparison result =
          readLocal(stored.lastOffset()) instanceof RecordBatch local
              ? Histories.compareBatches(stored, Batch.of(local))
              : COMPACTED;
      return result instanceof Comparison.Same
          ? new Comparison.Behind(stored.nextOffset())
          : result;
    } catch (KafkaException _) {
      return UNREADABLE;
    }
  }

  private @Nullable RecordBatch readLocal(long offset) throws IOException {
    return switch (TierView.ask(
        reign.partition(), it -> it.read(offset, 1, it.logEndOffset(), true))) {
      case null -> throw Upload.overtaken();
      case LogRead.Failed failed -> throw failed.cause();
      case LogRead.Empty _, LogRead.Refused _ -> null;
      case LogRead.Data data -> data.loadRecords().firstBatch();
    };
  }
}
