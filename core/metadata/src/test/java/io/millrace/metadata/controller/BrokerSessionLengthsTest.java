package io.millrace.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.runtime.Clock;
import io.millrace.virtual.FakeClock;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.BrokerHeartbeatRequestData;
import org.junit.jupiter.api.Test;

final class BrokerSessionLengthsTest {

  private static final long MS = 1_000_000;
  private static final long SESSION = 1_800 * MS;

  private long now;

  private final Clock clock = new FakeClock(() -> now);

  /// Milliseconds by which sessions were extended.
  private final List<Long> extended = new ArrayList<>();

  private BrokerSessionLengths lengths(boolean isFixed) {
    return new BrokerSessionLengths(
        clock,
        new SessionLength(SESSION, isFixed),
        _ -> false,
        (_, _, nanos) -> extended.add(nanos / MS));
  }

  private void beat(BrokerSessionLengths lengths, int times, long everyMs) {
    for (int i = 0; i < times; i++) {
      lengths.onHeartbeat(heartbeat(1, 7));
      now += everyMs * MS;
    }
  }

  @Test
  void punctualHeartbeatsLeaveTheSessionAsConfigured() {
    BrokerSessionLengths lengths = lengths(false);
    beat(lengths, 4, 500);
    assertThat(extended).containsExactly(7_200L, 7_200L, 7_200L, 7_200L);
    beat(lengths, 100, 500);
    assertThat(extended).hasSize(4);
  }

  @Test
  void aBrokerWhoseHeartbeatsComeSlowlyGetsALongerSession() {
    BrokerSessionLengths lengths = lengths(false);
    beat(lengths, 10, 500);
    beat(lengths, 3, 1_700);
    assertThat(extended).isNotEmpty().allMatch(ms -> ms > 0 && ms <= 7_200);
    beat(lengths, 20, 500);
    extended.clear();
    beat(lengths, 20, 500);
    assertThat(extended).isEmpty();
  }

  @Test
  void aConfiguredSessionHoldsAsItIs() {
    BrokerSessionLengths lengths = lengths(true);
    beat(lengths, 10, 1_700);
    assertThat(extended).isEmpty();
  }

  @Test
  void aKafkaBrokerKeepsKafkasSessionDespiteRegularHeartbeats() {
    beat(
        new BrokerSessionLengths(
            clock,
            new SessionLength(SESSION, false),
            _ -> true,
            (_, _, nanos) -> extended.add(nanos / MS)),
        50,
        2_000);

    assertThat(extended).hasSize(50).containsOnly(9_000 - SESSION / MS);
  }

  private static BrokerHeartbeatRequestData heartbeat(int broker, long epoch) {
    return new BrokerHeartbeatRequestData().setBrokerId(broker).setBrokerEpoch(epoch);
  }
}
