package io.millrace.coordination.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.concurrency.Explores;
import io.millrace.concurrency.Threads;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.common.protocol.Errors;

/// Acknowledgements reach a coordinator from several loops.
public final class WatermarkScenarios {
  private WatermarkScenarios() {}

  @Explores(HighWatermarkListeners.class)
  public static void aShardsHighWatermarkNeverFalls() {
    var listeners = new HighWatermarkListeners();
    List<Long> seen = new CopyOnWriteArrayList<>();
    listeners.add(seen::add, () -> 0);
    new Threads().run(() -> listeners.onAck(1, Errors.NONE), () -> listeners.onAck(2, Errors.NONE));
    assertThat(seen).isSorted().endsWith(2L);
  }
}
