package io.millrace.toolkit.load.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.toolkit.load.wire.LoadRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SequenceCheckTest {
  private static final int PARTITION = 7;
  private static final int ACKNOWLEDGED = 4;

  private final SequenceCheck check = new SequenceCheck(PARTITION, 2);

  /// An `x` is a record with a wrong checksum.
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # read,    at end, lost, duplicated, reordered, corrupt, unread
          0 1 2 3,     true,  0, 0, 0, 0, 0
          0 1 2 3 4,   true,  0, 0, 0, 0, 0
          0 3,         true,  2, 0, 0, 0, 0
          1 2 3,       true,  1, 0, 0, 0, 0
          0 1 2,       true,  1, 0, 0, 0, 0
          0 2,         false, 1, 0, 0, 0, 1
          0 1 1 2 3 0, true,  0, 2, 0, 0, 0
          0 2 1 3,     true,  0, 0, 1, 0, 0
          0 2 1 1 3,   true,  0, 1, 1, 0, 0
          0 x 2 3,     true,  0, 0, 0, 1, 0
          """)
  void countsEachFaultOnce(
      String read,
      boolean isAtEnd,
      int lost,
      int duplicated,
      int reordered,
      int corrupt,
      int unread) {
    for (String sequence : read.split(" ")) {
      if (sequence.equals("x")) {
        check.onCorrupt();
      } else {
        check.onRecord(record(1, PARTITION, Integer.parseInt(sequence)));
      }
    }

    Verdict verdict = check.verdict(producer -> producer == 1 ? ACKNOWLEDGED : 0, isAtEnd);

    assertThat(verdict).isEqualTo(new Verdict(0, lost, duplicated, reordered, corrupt, unread));
    assertThat(verdict.passed()).isEqualTo(read.matches("0 1 2 3( 4)?"));
  }

  @Test
  void aRecordOfAnotherPartitionOrProducerIsCorrupt() {
    assertThat(check.onRecord(record(0, PARTITION + 1, 0))).isFalse();
    assertThat(check.onRecord(record(2, PARTITION, 0))).isFalse();
    assertThat(check.verdict(_ -> 0, true)).isEqualTo(new Verdict(0, 0, 0, 0, 2, 0));
  }

  private static LoadRecord record(int producer, int partition, int sequence) {
    var record = new LoadRecord();
    record.producer = producer;
    record.partition = partition;
    record.sequence = sequence;
    return record;
  }
}
