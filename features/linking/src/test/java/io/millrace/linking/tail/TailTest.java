package io.millrace.linking.tail;

import static org.assertj.core.api.Assertions.assertThat;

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

class TailTest {
  @Test
  void aMarkerAfterSkippedOffsetsDoesNotAbortEarlierRecords() {
    var tail = new Tail(0, 0, Map.of());
    var data =
        MemoryRecords.withTransactionalRecords(
            Compression.NONE, 7, (short) 0, 0, new SimpleRecord(new byte[1]));
    var abort = new EndTransactionMarker(ControlRecordType.ABORT, 0);
    tail.scan(data, 0);
    tail.onSkipped(1, 3);
    tail.scan(MemoryRecords.withEndTransactionMarker(3, 0, 0, 7, (short) 0, abort), 3);

    assertThat(tail.summarize("east", new TopicPartition("orders", 0), 4, 0).records()).isOne();
    List<SimpleRecord> saved = new ArrayList<>();
    tail.select(data, 0, saved);
    assertThat(saved)
        .map(it -> Utils.utf8(List.of(it.headers()).getLast().value()))
        .containsExactly("open");
  }
}
