package io.millrace.simulation.audit.quota;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.simulation.audit.InvariantBroken;
import org.junit.jupiter.api.Test;

class NobodyStarvesTest {

  private static final long SECOND = 1_000_000_000L;

  private long now;
  private final NobodyStarves judge = new NobodyStarves(() -> now);

  @Test
  void onlyAClientWithAQuotaIsToldToWait() {
    judge.used("free", 1_000_000);
    assertThatThrownBy(() -> judge.told("free", 1)).isInstanceOf(InvariantBroken.class);
  }

  @Test
  void itWaitsForWhatItHasUsedLately() {
    judge.asked("limited", 1_000);
    judge.asked("limited", 5_000);
    judge.used("limited", 7_000);
    assertThatCode(() -> judge.told("limited", 8_000)).doesNotThrowAnyException();
    assertThatThrownBy(() -> judge.told("limited", 8_001)).hasMessageContaining("8000 ms");

    now = 20 * SECOND;
    judge.used("limited", 1_000);
    assertThatThrownBy(() -> judge.told("limited", 2_001)).hasMessageContaining("2000 ms");
    assertThat(judge.waits()).isEqualTo(3);
  }
}
