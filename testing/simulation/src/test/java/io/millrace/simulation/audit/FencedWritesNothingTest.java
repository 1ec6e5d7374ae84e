package io.millrace.simulation.audit;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class FencedWritesNothingTest {

  private final FencedWritesNothing fencing = new FencedWritesNothing("id");

  @Test
  void whatLeftBeforeTheNextEpochWasGivenMayBeTaken() {
    fencing.given((short) 1);
    FencedWritesNothing.Answer early = fencing.asks((short) 1);
    fencing.given((short) 2);
    early.is(Errors.NONE);
    FencedWritesNothing.Answer late = fencing.asks((short) 1);
    late.is(Errors.PRODUCER_FENCED);
    assertThatThrownBy(() -> late.is(Errors.NONE)).hasMessageStartingWith("FencedWritesNothing");
  }
}
