package io.millrace.simulation.audit.transaction;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

class IsolationHoldsTest {

  private static final TopicPartition PARTITION = new TopicPartition("transfers", 0);
  private static final long ID = 5;

  private final IsolationHolds isolation = new IsolationHolds();

  private static Transferred record(int transaction) {
    return new Transferred("a", transaction, 0);
  }

  private void logsRecord(long offset, int transaction) {
    SimpleRecord stored =
        new SimpleRecord(record(transaction).toString().getBytes(StandardCharsets.UTF_8));
    logs(
        MemoryRecords.withTransactionalRecords(
            offset, Compression.NONE, ID, (short) 0, 0, 0, stored),
        false);
  }

  private void logsEnd(long offset, boolean commits) {
    logs(
        MemoryRecords.withEndTransactionMarker(
            offset,
            0,
            0,
            ID,
            (short) 0,
            new EndTransactionMarker(
                commits ? ControlRecordType.COMMIT : ControlRecordType.ABORT, 0)),
        commits);
  }

  private void logs(MemoryRecords records, boolean commits) {
    isolation.logged(PARTITION, records.batches().iterator().next(), commits);
  }

  @Test
  void readersGetWhatTheLogSaysIsCommitted() {
    logsRecord(0, 0);
    logsEnd(1, false);
    logsRecord(2, 1);
    logsEnd(3, true);
    logsRecord(4, 2);
    assertThatThrownBy(isolation::check).hasMessageStartingWith("IsolationHolds");
    isolation.read(PARTITION, 2, record(1));
    isolation.check();
    isolation.read(PARTITION, 0, record(0));
    assertThatThrownBy(isolation::check).hasMessageStartingWith("IsolationHolds");
  }

  @Test
  void theLogHasNoGaps() {
    logsRecord(0, 0);
    assertThatThrownBy(() -> logsEnd(2, true)).hasMessageStartingWith("NoPollSkip");
  }
}
