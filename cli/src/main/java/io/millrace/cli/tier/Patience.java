package io.millrace.cli.tier;

import io.millrace.cli.command.CommandFailure;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/// Waits for the brokers to do their part of a restore.
final class Patience {
  private static final Duration LONGEST = Duration.ofMinutes(1);
  private static final Duration PAUSE = Duration.ofMillis(100);

  private Patience() {}

  static void until(BooleanSupplier done, String otherwise) {
    long deadline = System.nanoTime() + LONGEST.toNanos();
    while (!done.getAsBoolean()) {
      if (System.nanoTime() - deadline > 0) {
        throw CommandFailure.failed(
            otherwise,
            "check that the brokers' tier.store names this store, read their logs, and run this command again");
      }
      LockSupport.parkNanos(PAUSE.toNanos());
    }
  }
}
