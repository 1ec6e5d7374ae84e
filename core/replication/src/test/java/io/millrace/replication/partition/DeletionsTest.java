package io.millrace.replication.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.virtual.VirtualWorld;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Who a deletion of records waits for.
class DeletionsTest {

  private static final long TARGET = 3;

  private final VirtualWorld world = VirtualWorld.builder(1).build();
  private final TwoDirectories broker = TwoDirectories.start(world);

  @BeforeEach
  void fillAPartitionWithoutFollowers() {
    assertThat(Produced.by(broker.partition(), Produced.batch(4, 1)).error())
        .isEqualTo(Errors.NONE);
    broker.storesLogStarts = false;
  }

  @Test
  void waitsForNothingButTheLeadersDiskWithoutFollowers() {
    assertThat(broker.partition().deletions().deleteRecords(TARGET).error()).isEqualTo(Errors.NONE);

    PartitionQuery before = broker.partition().deletions().lowWatermark();
    assertThat(before.logStartOffset()).isZero();
    assertThat(before.followersLogStart()).isEqualTo(TARGET);

    broker.partition().deletions().onLogStartStored(TARGET);
    assertThat(broker.partition().deletions().lowWatermark().logStartOffset()).isEqualTo(TARGET);
  }

  @Test
  void waitsForAFollowerInSyncEvenWhereTheLeadersDiskIsDone() {
    int[] replicas = {1, 2};
    Assigned.to(broker.partition(), 1, 0, 1, replicas, replicas);
    assertThat(broker.partition().deletions().deleteRecords(TARGET).error()).isEqualTo(Errors.NONE);
    broker.partition().deletions().onLogStartStored(TARGET);

    PartitionQuery now = broker.partition().deletions().lowWatermark();
    assertThat(now.logStartOffset()).isLessThan(TARGET);
    assertThat(now.followersLogStart()).isLessThan(TARGET);
  }
}
