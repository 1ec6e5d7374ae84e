package io.millrace.linking.tail;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.millrace.admin.link.LinkReport.SavedTail;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TailTest {
  @Test
  void aMarkerAfterSkippedOffsetsDoesNotAbortEarlierRecords() {
    var tail = new Tail(TailBounds.exact(0, Map.of()));
    var data =
        MemoryRecords.withTransactionalRecords(
            Compression.NONE, 7, (short) 0, 0, new SimpleRecord(new byte[1]));
    var abort = new EndTransactionMarker(ControlRecordType.ABORT, 0);
    tail.scan(data, 0);
    tail.onSkipped(1, 3);
    tail.scan(MemoryRecords.withEndTransactionMarker(3, 0, 0, 7, (short) 0, abort), 3);

    assertThat(tail.summarize("east", new TopicPartition("orders", 0), 4, 0, 0).records()).isOne();
    List<SimpleRecord> saved = new ArrayList<>();
    tail.select(data, 0, saved);
    assertThat(saved)
        .map(it -> Utils.utf8(List.of(it.headers()).getLast().value()))
        .containsExactly("open");
  }

  @Test
  void aTailIsUncertainIfCompactionHasLeftNoRecord() {
    var abort = new EndTransactionMarker(ControlRecordType.ABORT, 0);
    var marker = MemoryRecords.withEndTransactionMarker(5, 0, 0, 7, (short) 0, abort);
    var data = MemoryRecords.withRecords(5L, Compression.NONE, new SimpleRecord(new byte[1]));

    assertThat(
            List.of(
                summarize(TailBounds.exact(2, Map.of()), marker),
                summarize(TailBounds.exact(2, Map.of()), data)))
        .map(SavedTail::records, SavedTail::compactedOffsets, SavedTail::uncertain)
        .containsExactly(tuple(0L, 3L, true), tuple(1L, 3L, false));
  }

  @ParameterizedTest
  @CsvSource({"2, true", "5, false"})
  void missingKeysMakeATailWithAGapUncertain(long divergence, boolean uncertain) {
    var tail = new Tail(TailBounds.exact(divergence, Map.of()));
    long end =
        tail.scan(
            MemoryRecords.withRecords(5L, Compression.NONE, new SimpleRecord(new byte[1])),
            divergence);

    tail.onKeysMissing();

    assertThat(tail.summarize("east", new TopicPartition("orders", 0), end, 0, 0).uncertain())
        .isEqualTo(uncertain);
  }

  @ParameterizedTest
  @CsvSource({"COMMIT, true", "ABORT, false"})
  void aPresumedAbortMattersOnlyIfTheTransactionWasCommitted(
      ControlRecordType end, boolean uncertain) {
    var marker =
        MemoryRecords.withEndTransactionMarker(
            1, 0, 0, 7, (short) 0, new EndTransactionMarker(end, 0));

    assertThat(summarize(new TailBounds(1, 1, Map.of(7L, 0L), false, true), marker).uncertain())
        .isEqualTo(uncertain);
  }

  private static SavedTail summarize(TailBounds bounds, MemoryRecords batch) {
    var tail = new Tail(bounds);
    return tail.summarize("east", new TopicPartition("orders", 0), tail.scan(batch, 0), 0, 0);
  }
}
