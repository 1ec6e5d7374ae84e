package io.millrace.tiering.lead;

import static io.millrace.tiering.lead.FolderTier.record;
import static io.millrace.tiering.lead.RecordComparison.isSame;
import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

class RecordComparisonTest {

  private final RecordBatch stored = batch(10, record(5, "a", "1"), record(5, "a", "2"));

  private static RecordBatch batch(long offset, SimpleRecord... records) {
    return MemoryRecords.withRecords(offset, Compression.NONE, 3, records).firstBatch();
  }

  @Test
  void theSameOffsetsAndEpochDoNotMakeACopy() {
    assertThat(isSame(stored, batch(10, record(5, "a", "new"), record(5, "a", "2")))).isFalse();
    assertThat(isSame(stored, batch(10, record(6, "a", "1"), record(6, "a", "2")))).isFalse();
  }

  @Test
  void eitherBatchMayHaveBeenCompacted() {
    RecordBatch compacted = batch(11, record(5, "a", "2"));

    assertThat(isSame(stored, compacted)).isTrue();
    assertThat(isSame(compacted, stored)).isTrue();
  }
}
