package io.millrace.log.history;

import io.millrace.log.epoch.LeaderEpochs;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;

/// All batches that were ever written to one copy of a partition. It uses none of the code under
/// test.
record TrueHistory(List<Write> writes) {

  /// @param writer makes the records unique: one for the common prefix, and one for each tail
  record Write(char writer, int epoch, int base, int size) {
    int end() {
      return base + size;
    }

    /// @param kept a bit for each offset that compaction has left
    ByteBuffer encode(int kept) {
      ByteBuffer buffer = ByteBuffer.allocate(256);
      if (!hasRecord(kept)) {
        DefaultRecordBatch.writeEmptyHeader(
            buffer,
            RecordBatch.MAGIC_VALUE_V2,
            -1,
            (short) -1,
            -1,
            base,
            end() - 1,
            epoch,
            TimestampType.CREATE_TIME,
            0,
            false,
            false);
        return buffer.flip();
      }
      var builder =
          MemoryRecords.builder(
              buffer,
              RecordBatch.MAGIC_VALUE_V2,
              Compression.NONE,
              TimestampType.CREATE_TIME,
              base,
              RecordBatch.NO_TIMESTAMP,
              epoch);
      for (int offset = base; offset < end(); offset++) {
        if ((kept >> offset & 1) == 1) {
          builder.appendWithOffset(offset, new SimpleRecord(0, new byte[] {(byte) writer}));
        }
      }
      builder.overrideLastOffset(end() - 1);
      return builder.build().buffer();
    }

    boolean hasRecord(int kept) {
      return (kept >> base & ((1 << size) - 1)) != 0;
    }
  }

  /// Two histories with a common prefix.
  record Pair(TrueHistory local, TrueHistory other, int commonEnd) {
    boolean isDiverged() {
      return commonEnd < Math.min(local.end(), other.end());
    }

    /// Whether both have used one epoch for different writes, as after a restore.
    boolean reusesEpoch() {
      return local.writes.stream()
          .filter(own -> own.base >= commonEnd)
          .anyMatch(own ->
              other.writes.stream().anyMatch(it -> it.base >= commonEnd && it.epoch == own.epoch));
    }
  }

  /// Each write continues its epoch or follows an election. The tails use the same epochs, as after
  /// a restore, or skip one, which the other tail may use.
  static List<Pair> pairs(int maxOffsets, int maxBatchSize, int maxEpochStep) {
    List<Pair> pairs = new ArrayList<>();
    for (TrueHistory prefix :
        new TrueHistory(List.of()).continuations('p', maxOffsets, maxBatchSize, 1)) {
      for (TrueHistory local : prefix.continuations('l', maxOffsets, maxBatchSize, maxEpochStep)) {
        for (TrueHistory other :
            prefix.continuations('o', maxOffsets, maxBatchSize, maxEpochStep)) {
          pairs.add(new Pair(local, other, prefix.end()));
        }
      }
    }
    return pairs;
  }

  private List<TrueHistory> continuations(char writer, int maxEnd, int maxSize, int maxStep) {
    List<TrueHistory> all = new ArrayList<>(List.of(this));
    for (int size = 1; size <= maxSize && end() + size <= maxEnd; size++) {
      for (int step = 0; step <= maxStep; step++) {
        var write = new Write(writer, Math.max(0, lastEpoch()) + step, end(), size);
        var longer = new TrueHistory(Stream.concat(writes.stream(), Stream.of(write)).toList());
        all.addAll(longer.continuations(writer, maxEnd, maxSize, maxStep));
      }
    }
    return all;
  }

  int end() {
    return writes.isEmpty() ? 0 : writes.getLast().end();
  }

  int lastEpoch() {
    return writes.isEmpty() ? -1 : writes.getLast().epoch;
  }

  LeaderEpochs epochs() {
    var epochs = new LeaderEpochs();
    writes.forEach(write -> epochs.assign(write.epoch, write.base));
    return epochs;
  }
}
