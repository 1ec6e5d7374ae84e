package io.millrace.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.controller.SessionLength.Facts;
import io.millrace.metadata.controller.SessionLength.Reason;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SessionLengthTest {
  private static final long MS = 1_000_000;

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # fixed, reason,        heartbeats, gap, link, length, inherited of 5 s
          true,  ,                0,     0,   -1, 1800, 1620
          true,  PLAIN_WRITES,    9,  3000,    5, 1800,    0
          false, KAFKA_BROKER,    0,     0,    5, 9000,    0
          false, PLAIN_WRITES,    0,     0,    5, 9000, 1620
          false, NEEDED_REPLICA,  9,   500,    5, 9000, 1620
          false, SLOW_CONTROLLER, 9,   500,    5, 9000, 1620
          false, ,                0,     0,   -1, 9000,    0
          false, ,                0,     0,  250, 1800, 1620
          false, ,                0,     0,  400, 5000,    0
          false, ,                0,     0, 2000, 9000,    0
          false, ,                4,   500,    5, 9000, 1620
          false, ,                5,   500,    5, 1800, 1620
          false, ,                5,  3000,    5, 3000, 1620
          false, ,                5, 12000,    5, 9000, 1620
          """)
  void followsItsTable(
      boolean fixed,
      Reason reason,
      int heartbeats,
      long gapMs,
      long linkMs,
      long lengthMs,
      long inheritedMs) {
    var length = new SessionLength(1_800 * MS, fixed);
    var facts =
        new Facts(reason == null ? Set.of() : Set.of(reason), heartbeats, gapMs * MS, linkMs * MS);

    assertThat(length.nanos(facts)).isEqualTo(lengthMs * MS);
    assertThat(length.inheritedNanos(facts, 5_000 * MS)).isEqualTo(inheritedMs * MS);
  }
}
