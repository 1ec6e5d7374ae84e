package io.millrace.linking.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.link.LinkStatus.LinkedPartitionStatus;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class PartitionChangesTest {
  private PartitionChanges broker = new PartitionChanges("first");
  private PartitionChanges.Snapshot copy = PartitionChanges.Snapshot.EMPTY;

  @Test
  void sendsOnlyChangedPartitions() {
    assertThat(poll(row(0, 5, 30), row(1, 5, 30))).containsExactly(0, 1);
    assertThat(poll(row(0, 5, 210), row(1, 5, 210))).isEmpty();
    assertThat(poll(row(0, 5, 40), row(1, 6, 40))).containsExactly(1);
    assertThat(poll(row(0, 5, 1_500), row(1, 6, 40))).containsExactly(0);
    assertThat(copy.rows().values()).containsExactly(row(0, 5, 2_000), row(1, 6, 1_000));
  }

  @Test
  void anElectionOrARestartReplacesTheCopy() {
    poll(row(0, 5, 30), row(1, 5, 30));
    poll(row(1, 5, 30), row(2, 5, 30));
    assertThat(copy.rows().keySet()).map(TopicPartition::partition).containsExactly(1, 2);
    broker = new PartitionChanges("second");
    poll();
    assertThat(copy.rows()).isEmpty();
  }

  private List<Integer> poll(LinkedPartitionStatus... rows) {
    var delta =
        broker.since(
            new PartitionChanges.Since("dr", copy.session(), copy.version()), List.of(rows));
    copy = copy.apply(delta);
    return delta.rows().stream().map(LinkedPartitionStatus::partition).toList();
  }

  private static LinkedPartitionStatus row(int partition, long end, long rpoMs) {
    return new LinkedPartitionStatus(
        "orders", partition, end, null, 0L, rpoMs, false, false, true, null, end, 0L, 0, 0L);
  }
}
