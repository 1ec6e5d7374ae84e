package io.millrace.replication.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.LogRead;
import io.millrace.log.config.LogConfig;
import io.millrace.virtual.VirtualWorld;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

/// A node that stops still answers: its partitions are not held while their logs are synced.
class CleanStopTest {

  private final VirtualWorld world = VirtualWorld.builder(1).build();

  private static Errors append(TwoDirectories broker) {
    ByteBuffer batch =
        MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[10])).buffer();
    return Produced.by(broker.partition(), batch).error();
  }

  @Test
  void logsAreSyncedWhileTheirGuardIsFree() throws IOException {
    TwoDirectories broker = new TwoDirectories(world, LogConfig.DEFAULTS, TwoDirectories.FIRST);
    assertThat(append(broker)).isEqualTo(Errors.NONE);
    boolean[] closed = new boolean[1];

    broker.directories.close(
        1, broker.node.loops().getFirst(), failure -> closed[0] = failure == null);
    world.runUntil(() -> closed[0], 60_000_000_000L);

    assertThat(broker.waited).as("under the guard").isEmpty();
    assertThat(append(broker)).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
    broker.node.kill();
    TwoDirectories next = new TwoDirectories(world, LogConfig.DEFAULTS, TwoDirectories.FIRST);
    assertThat(next.partition().hosted().log().read(0, 100, 1, true))
        .isInstanceOf(LogRead.Data.class);
  }
}
