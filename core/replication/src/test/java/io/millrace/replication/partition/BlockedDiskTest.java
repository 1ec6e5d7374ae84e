package io.millrace.replication.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.virtual.VirtualWorld;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/// A leader whose event loop has abandoned a disk call.
class BlockedDiskTest {
  private static final long SECOND = 1_000_000_000L;

  private final VirtualWorld world = VirtualWorld.builder(1).build();

  @Test
  void aBatchDoesNotOvertakeOneThatWasRefusedDuringTheHang() throws IOException {
    var broker = TwoDirectories.start(world);
    world.runFor(60 * SECOND);
    broker.node.disk().faults().hang(TwoDirectories.FIRST, world.nanos() + 2 * SECOND);
    assertThat(append(broker, 7, 0)).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
    assertThat(append(broker, 8, 0)).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
    world.runFor(3 * SECOND);

    assertThat(append(broker, 8, 1)).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
    assertThat(append(broker, 8, 0)).isEqualTo(Errors.NONE);
    assertThat(append(broker, 8, 1)).isEqualTo(Errors.NONE);
    assertThat(broker.partition().logEndOffset()).isEqualTo(2);
  }

  private Errors append(TwoDirectories broker, long producerId, int sequence) {
    ByteBuffer batch = Produced.idempotent(producerId, sequence);
    var error =
        CompletableFuture.supplyAsync(
            () -> Produced.by(broker.partition(), batch, (short) -1).error(),
            broker.node.loops().getFirst()::execute);
    world.runUntil(error::isDone, 10 * SECOND);
    return error.join();
  }
}
