package io.millrace.benchmark.load;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

/// Blocking calls whose interruption or failure fails the run with a [LoadException].
public final class Waits {
  private Waits() {}

  public static void sleepSeconds(double seconds) {
    sleep(Duration.ofNanos((long) (seconds * 1e9)));
  }

  public static void sleep(Duration time) {
    try {
      Thread.sleep(time);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LoadException("interrupted", e);
    }
  }

  /// @param failure the message if the future fails
  public static void await(Future<?> future, String failure) {
    try {
      future.get();
    } catch (ExecutionException e) {
      throw new LoadException(failure, e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LoadException("interrupted", e);
    }
  }
}
