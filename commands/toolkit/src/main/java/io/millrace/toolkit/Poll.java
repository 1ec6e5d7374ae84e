package io.millrace.toolkit;

import java.io.IOException;
import java.time.Duration;

/// Waits for a state of another process.
public final class Poll {
  private static final Duration INTERVAL = Duration.ofMillis(200);

  @FunctionalInterface
  public interface Condition {
    boolean holds() throws IOException, InterruptedException;
  }

  private Poll() {}

  /// @return false if the condition still does not hold after `timeout`
  public static boolean until(Duration timeout, Condition condition)
      throws IOException, InterruptedException {
    long startNs = System.nanoTime();
    while (!condition.holds()) {
      if (System.nanoTime() - startNs > timeout.toNanos()) {
        return false;
      }
      Thread.sleep(INTERVAL);
    }
    return true;
  }
}
