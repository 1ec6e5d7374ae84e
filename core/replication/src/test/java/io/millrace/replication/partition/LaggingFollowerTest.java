package io.millrace.replication.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.replication.limits.ReplicationSettings;
import io.millrace.virtual.VirtualWorld;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/// Whether a leader knows why a follower has left the ISR.
class LaggingFollowerTest {

  private static final int[] REPLICAS = {1, 2};

  private final VirtualWorld world = VirtualWorld.builder(1).build();
  private final Partition partition;

  LaggingFollowerTest() throws IOException {
    partition = TwoDirectories.start(world).partition();
    state(1, 1, 2);
  }

  private void state(int partitionEpoch, int... isr) {
    Assigned.to(partition, 1, 1, partitionEpoch, REPLICAS, isr);
  }

  @Test
  void aSilentFollowerLagsInThatEpochOnly() {
    world.runFor(2 * ReplicationSettings.DEFAULTS.lagTimeMaxNanos());
    partition.transitions().onTick();
    state(2, 1);

    assertThat(partition.foundLagSince(1)).isTrue();
    assertThat(partition.foundLagSince(2)).isFalse();
  }

  @Test
  void aFollowerThatTheControllerTakesOutDoesNotLag() {
    partition.transitions().onTick();
    state(2, 1);

    assertThat(partition.foundLagSince(1)).isFalse();
  }

  @Test
  void aLeaderNeedsTicksOnlyWhileAnInSyncFollowerIsBehind() {
    assertThat(partition.transitions().onTick()).isTrue();
    state(2, 1);
    assertThat(partition.transitions().onTick()).isFalse();
  }
}
