package io.millrace.benchmark.load;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

/// Blocking calls whose interruption or failure fails the run with a [LoadException].
public final class Waits {
  static final Duration TIMEOUT = Duration.ofMinutes(3);
  static final Duration INTERVAL = Duration.ofMillis(20);

  private Waits() {}

  public static void until(String subject, Callable<Boolean> condition) {
    until(subject, INTERVAL, condition);
  }

  /// A checked exception counts as false, since nodes may be starting or down.
  public static void until(String subject, Duration interval, Callable<Boolean> condition) {
    Exception last = null;
    for (long start = System.nanoTime(); System.nanoTime() - start < TIMEOUT.toNanos(); ) {
      try {
        if (condition.call()) {
          return;
        }
      } catch (RuntimeException e) {
        throw e;
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      } catch (Exception e) {
        last = e;
      }
      sleep(interval);
    }
    throw new LoadException("timed out waiting for " + subject, last);
  }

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
  public static <T> T await(Future<T> future, String failure) {
    try {
      return future.get();
    } catch (ExecutionException e) {
      throw new LoadException(failure, e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LoadException("interrupted", e);
    }
  }
}
