package io.millrace.replication.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.LogRead;
import io.millrace.virtual.VirtualWorld;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/// A node that stops still answers: its partitions are not held while their logs are synced.
class CleanStopTest {

  private final VirtualWorld world = VirtualWorld.builder(1).build();

  private static Errors append(TwoDirectories broker) {
    ByteBuffer batch = Produced.batch(1, 10);
    return Produced.by(broker.partition(), batch).error();
  }

  @Test
  void logsAreSyncedWhileTheirGuardIsFree() throws IOException {
    TwoDirectories broker = TwoDirectories.start(world);
    assertThat(append(broker)).isEqualTo(Errors.NONE);
    boolean[] closed = new boolean[1];

    broker.directories.close(
        1, broker.node.loops().getFirst(), failure -> closed[0] = failure == null);
    world.runUntil(() -> closed[0], 60_000_000_000L);

    assertThat(broker.waited).as("under the guard").isEmpty();
    assertThat(append(broker)).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
    broker.node.kill();
    TwoDirectories next = TwoDirectories.start(world);
    assertThat(next.partition().hosted().log().read(0, 100, 1, true))
        .isInstanceOf(LogRead.Data.class);
  }
}
