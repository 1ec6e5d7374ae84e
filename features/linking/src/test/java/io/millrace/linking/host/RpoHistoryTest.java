package io.millrace.linking.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.link.RpoSample;
import org.junit.jupiter.api.Test;

class RpoHistoryTest {
  @Test
  void keepsTheHighestValueOfEachIntervalForAnHour() {
    var history = new RpoHistory();
    history.add("dr", "", 1_000, 900L);
    history.add("dr", "", 3_000, 200L);
    history.add("dr", "", 16_000, null);
    history.add("dr", "", 31_000, 50L);

    assertThat(history.read(32_000)).map(RpoSample::rpoMs).containsExactly(900L, 50L);
    assertThat(history.read(3_620_000)).map(RpoSample::fromMs).containsExactly(30_000L);
  }
}
