package io.millrace.coordination.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.share.SharePosition.Range;
import java.util.List;
import java.util.stream.LongStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.share.ShareCoordinatorRecordHelpers;
import org.apache.kafka.coordinator.share.ShareGroupOffset;
import org.apache.kafka.coordinator.share.generated.ShareUpdateValue;
import org.apache.kafka.server.share.SharePartitionKey;
import org.apache.kafka.server.share.persister.PersisterStateBatch;
import org.apache.kafka.timeline.SnapshotRegistry;
import org.junit.jupiter.api.Test;

class FailedRecordsTest {
  private static final Uuid TOPIC = new Uuid(1, 1);

  private final FailedRecordTable table =
      new FailedRecordTable(new SnapshotRegistry(new LogContext()));

  @Test
  void rangesMergeAndSurviveTheirEncoding() {
    FailedRecords failed =
        new FailedRecords(3, 7, List.of())
            .plus(List.of(new Range(1L << 60, Long.MAX_VALUE), new Range(4, 6), new Range(0, 1)))
            .plus(List.of(new Range(6, 7), new Range(4, 5)));
    var message = new ShareUpdateValue();
    failed.addTo(message);
    assertThat(FailedRecords.of(message)).isEqualTo(failed);
    assertThat(failed.within(0, 100).ranges()).containsExactly(new Range(0, 1), new Range(4, 7));
  }

  @Test
  void theOldestRangesBeyondTheLimitAreCountedAsLost() {
    fail("g", 0, FailedRecordTable.MAX_RANGES);
    FailedRecords failed = fail("g", FailedRecordTable.MAX_RANGES, 3);
    assertThat(failed.lost()).isEqualTo(3);
    assertThat(failed.ranges()).hasSize(FailedRecordTable.MAX_RANGES).startsWith(new Range(6, 7));
  }

  @Test
  void aFullShardTakesNothingFromAnyGroupAndLeavesEachItsGuarantee() {
    int groups = FailedRecordTable.MAX_SHARD_RANGES / FailedRecordTable.MAX_RANGES;
    for (int i = 0; i < groups; i++) {
      fail("g" + i, 0, FailedRecordTable.MAX_RANGES);
    }
    assertThat(fail("late", 0, 500).ranges()).hasSize(FailedRecordTable.GUARANTEED_RANGES);
    assertThat(fail("g0", 20_000, 1).lost()).isEqualTo(1);

    table.replay(
        key("g1"), ShareCoordinatorRecordHelpers.newShareStateTombstoneRecord("g1", TOPIC, 0));
    assertThat(fail("late", 500, 500).ranges()).hasSize(600);
  }

  @Test
  void aRetryTakesOnlyWhatTheWindowCanStore() {
    var failed = new FailedRecords(0, 0, List.of(new Range(0, 2), new Range(10, 1_000_000)));
    List<Range> taken = failed.fitting(10).ranges();
    assertThat(taken).containsExactly(new Range(0, 2), new Range(10, 16));
    assertThat(failed.fitting(-5).ranges()).isEmpty();

    ShareGroupOffset reopened = StateRewrites.reopened(state(1_000_000), taken);
    assertThat(StateRewrites.maxBatches(reopened)).isEqualTo(10);
    assertThat(reopened.startOffset()).isZero();
    assertThat(reopened.deliveryCompleteCount()).isEqualTo(1_000_000 - 8);
    assertThat(reopened.stateBatches())
        .extracting(PersisterStateBatch::firstOffset)
        .containsExactly(0L, 2L, 10L, 16L);
  }

  /// Stores an update with every second offset, and returns the replayed value.
  private FailedRecords fail(String group, long from, int count) {
    List<Range> added =
        LongStream.range(from, from + count).mapToObj(i -> new Range(2 * i, 2 * i + 1)).toList();
    FailedRecords next = table.with(key(group), added);
    CoordinatorRecord record =
        ShareCoordinatorRecordHelpers.newShareUpdateRecord(group, TOPIC, 0, state(0));
    FailedRecordTable.addTo(record, next, added);
    table.replay(key(group), record);
    assertThat(table.get(key(group))).isEqualTo(next);
    return next;
  }

  private static ShareGroupOffset state(long start) {
    return new ShareGroupOffset.Builder().setStartOffset(start).setStateBatches(List.of()).build();
  }

  private static SharePartitionKey key(String group) {
    return SharePartitionKey.getInstance(group, TOPIC, 0);
  }
}
