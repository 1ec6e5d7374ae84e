package io.millrace.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

class LogOffsetsTest {
  private final LogOffsets offsets = new LogOffsets();

  @Test
  void anIllegalTransitionFailsAndChangesNothing() {
    offsets.onRecovered(5, 10);

    assertThatThrownBy(() -> offsets.moveStart(11)).hasMessageStartingWith("L1");
    assertThatThrownBy(() -> offsets.onAppend(10)).hasMessageStartingWith("L2");
    assertThatThrownBy(() -> offsets.truncateTo(7)).hasMessageStartingWith("L3");
    assertThat(List.of(offsets.start(), offsets.end())).containsExactly(5L, 10L);
  }

  @Test
  void aTruncationBelowTheStartLowersItAndChangesTheRevision() {
    offsets.onRecovered(5, 10);
    offsets.beginTruncation();
    int revision = offsets.revision();

    offsets.truncateTo(3);

    assertThat(List.of(offsets.start(), offsets.end())).containsExactly(3L, 3L);
    assertThat(offsets.revision()).isNotEqualTo(revision);
  }
}
