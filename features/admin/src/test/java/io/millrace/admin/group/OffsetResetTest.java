package io.millrace.admin.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.topic.LogRange;
import io.millrace.admin.topic.OffsetTarget;
import io.millrace.admin.topic.TargetOffsets;
import java.util.Map;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OffsetResetTest {
  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

  @ParameterizedTest
  @CsvSource({
    "150, 1, 151, 1",
    "150, -70, 100, -50",
    "150, 9223372036854775807, 200, 50",
    "150, -9223372036854775808, 100, -50",
    "20, 1, 100, 0",
    ", 5, 105, 5"
  })
  void aShiftStaysInTheLogAndCountsOnlyExistingRecords(
      Long committed, long shift, long offset, long skipped) {
    var group =
        GroupSnapshot.empty(
            "billing", GroupType.CLASSIC, committed == null ? Map.of() : Map.of(ORDERS, committed));
    var offsets =
        new TargetOffsets(
            new OffsetTarget.Shift(shift), Map.of(ORDERS, new LogRange(100, 200)), Map.of());

    OffsetReset reset = OffsetReset.of(group, offsets);

    assertThat(reset.moves())
        .containsExactly(new OffsetReset.Move(ORDERS, committed, offset, skipped));
    assertThat(reset.plan().confirm()).isEqualTo(skipped > 0 ? "billing" : null);
  }
}
