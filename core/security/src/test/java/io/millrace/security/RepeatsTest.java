package io.millrace.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.virtual.VirtualNode;
import io.millrace.virtual.VirtualWorld;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// A client that is refused again and again, as the logs tell of it.
class RepeatsTest {
  private static final String WHY = "invalid credentials";
  private static final long SECOND_NANOS = 1_000_000_000L;

  private final VirtualWorld world = VirtualWorld.builder(1).loops(1).build();
  private final VirtualNode node = world.node("node");
  private final Map<RefusedSignIn, Long> sums = new LinkedHashMap<>();
  private final Repeats<RefusedSignIn> repeats =
      new Repeats<>(node.loops().getFirst(), (event, times) -> sums.merge(event, times, Long::sum));

  private static RefusedSignIn by(int address, String user) {
    try {
      byte[] bytes = {10, 0, (byte) (address >> 8), (byte) address};
      return new RefusedSignIn(InetAddress.getByAddress(bytes), "CLIENTS", user, WHY);
    } catch (UnknownHostException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void theFirstIsNewAndTheOthersAreCounted() {
    assertThat(repeats.isNew(by(1, "alice"))).isTrue();
    assertThat(repeats.isNew(by(1, "alice"))).isFalse();
    assertThat(repeats.isNew(by(1, "bob"))).isTrue();
    assertThat(repeats.isNew(by(1, "alice"))).isFalse();

    world.runFor(Repeats.MINUTE_NANOS + SECOND_NANOS);
    assertThat(sums).containsExactly(Map.entry(by(1, "alice"), 2L));
  }

  @Test
  void afterAQuietMinuteItIsNewAgain() {
    repeats.isNew(by(1, "alice"));
    world.runFor(Repeats.MINUTE_NANOS + SECOND_NANOS);

    assertThat(repeats.isNew(by(1, "alice"))).isTrue();
    assertThat(sums).isEmpty();
  }

  @Test
  void whoVariesWhatHeDoesWritesFewLines() {
    int told = 0;
    int events = 50_000;
    for (int i = 0; i < events; i++) {
      told += repeats.isNew(by(i % 5_000, "user-" + i)) ? 1 : 0;
    }
    world.runFor(Repeats.MINUTE_NANOS + SECOND_NANOS);

    assertThat(told).isEqualTo(Repeats.MOST_DETAILED);
    assertThat(sums).hasSizeLessThanOrEqualTo(Repeats.MOST);
    assertThat(sums.values().stream().mapToLong(Long::longValue).sum()).isEqualTo(events - told);
  }
}
