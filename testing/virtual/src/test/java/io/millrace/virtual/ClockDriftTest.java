package io.millrace.virtual;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClockDriftTest {

  private static final long MS = 1_000_000;

  private final VirtualWorld world = VirtualWorld.builder(3).build();
  private final VirtualNode node = world.node("n1");

  @ParameterizedTest
  @CsvSource({"-100000, 0", "0, -100000", "100000, 0", "100000, 100000"})
  void aTimerGoesByTheClockOfItsMachine(long firstPpm, long thenPpm) {
    CompletableFuture<Long> fired = new CompletableFuture<>();
    node.driftClock(firstPpm);
    long set = node.clock().nanos();
    node.loops().getFirst().schedule(10_000 * MS, () -> fired.complete(node.clock().nanos()));
    world.at(1_000 * MS, () -> node.driftClock(thenPpm));

    assertThat(world.await(fired, 20_000 * MS) - set).isBetween(10_000 * MS, 10_011 * MS);
  }
}
