package io.millrace.acceptance.parity;

import io.millrace.acceptance.harness.Await;
import java.time.Duration;
import java.util.concurrent.Callable;

/// A wait that does not fail the test. The counts show what a cluster has failed to do in time.
final class Deadline {
  /// Longer than a client's delivery timeout, session timeout or transaction timeout.
  private static final Duration TIMEOUT = Duration.ofSeconds(130);

  private Deadline() {}

  /// Returns whether the condition came true in time. An exception counts as false.
  static boolean await(Callable<Boolean> condition) {
    try {
      return Await.until(
          "the condition holds", TIMEOUT, Duration.ofSeconds(1), condition, it -> it);
    } catch (AssertionError _) {
      return false;
    }
  }
}
