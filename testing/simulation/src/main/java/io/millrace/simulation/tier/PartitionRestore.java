package io.millrace.simulation.tier;

import io.millrace.log.producer.ProducerSnapshot;
import io.millrace.log.segment.AbortedTransaction;
import io.millrace.runtime.Disk;
import io.millrace.runtime.DiskFile;
import io.millrace.simulation.audit.tier.History;
import io.millrace.simulation.audit.tier.StoreHoldsPastState;
import io.millrace.tiering.store.Completion;
import io.millrace.tiering.store.PartitionManifest;
import io.millrace.tiering.store.SegmentStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager.IndexType;

/// Rebuilds a partition's records from its manifest and objects, and compares them with the
/// history.
final class PartitionRestore {

  private static final Path DOWNLOAD = Path.of("/restored.log");

  private final SegmentStore store;
  private final Disk disk;
  private final History history;
  private final Iterator<RemoteLogSegmentMetadata> segments;
  private final Completion<Long> then;
  private final List<RecordBatch> batches = new ArrayList<>();
  private final List<AbortedTransaction> aborted = new ArrayList<>();
  private final long startOffset;
  private long endOffset;

  /// @param then gets the restored log end offset
  PartitionRestore(
      SegmentStore store,
      Disk disk,
      History history,
      PartitionManifest manifest,
      Completion<Long> then) {
    this.store = store;
    this.disk = disk;
    this.history = history;
    this.segments = manifest.segments().iterator();
    this.then = then;
    this.startOffset = Math.max(manifest.logStartOffset(), history.startOffset());
    this.endOffset = startOffset;
  }

  void readNext() {
    if (!segments.hasNext()) {
      StoreHoldsPastState.check(history, startOffset, endOffset, committedRecords());
      then.onDone(endOffset);
      return;
    }
    RemoteLogSegmentMetadata segment = segments.next();
    try {
      DiskFile file = disk.open(DOWNLOAD);
      store.download(
          segment,
          0,
          segment.segmentSizeInBytes(),
          file,
          then.after(_ -> {
            file.release();
            store.readIndex(
                segment, IndexType.TRANSACTION, then.after(index -> add(segment, index)));
          }));
    } catch (IOException e) {
      then.onFailed(e);
    }
  }

  /// Where segments overlap, the earlier one is read.
  private void add(RemoteLogSegmentMetadata segment, byte[] transactionIndex) {
    try {
      for (RecordBatch batch :
          MemoryRecords.readableRecords(ByteBuffer.wrap(disk.read(DOWNLOAD))).batches()) {
        if (batch.lastOffset() >= endOffset && !batch.isControlBatch()) {
          batches.add(batch);
        }
      }
      disk.delete(DOWNLOAD);
    } catch (IOException e) {
      then.onFailed(e);
      return;
    }
    for (int at = 0; at < transactionIndex.length; at += AbortedTransaction.BYTES) {
      AbortedTransaction transaction =
          AbortedTransaction.read(ByteBuffer.wrap(transactionIndex), at);
      if (transaction.lastOffset() >= endOffset) {
        aborted.add(transaction);
      }
    }
    endOffset = Math.max(endOffset, segment.endOffset() + 1);
    if (segments.hasNext()) {
      readNext();
    } else {
      store.readIndex(
          segment, IndexType.PRODUCER_SNAPSHOT, then.after(this::abortOpenTransactions));
    }
  }

  private void abortOpenTransactions(byte[] snapshot) {
    try {
      ProducerSnapshot.openTransactions(snapshot)
          .forEach((producer, first) ->
              aborted.add(new AbortedTransaction(producer, first, endOffset, endOffset)));
      readNext();
    } catch (IOException e) {
      then.onFailed(e);
    }
  }

  private List<Record> committedRecords() {
    List<Record> records = new ArrayList<>();
    for (RecordBatch batch : batches) {
      if (aborted.stream()
          .noneMatch(one ->
              one.producerId() == batch.producerId()
                  && one.touches(batch.baseOffset(), batch.nextOffset()))) {
        batch.forEach(records::add);
      }
    }
    records.removeIf(record -> record.offset() < startOffset);
    return records;
  }
}
