package io.millrace.acceptance.year;

import io.millrace.acceptance.harness.Await;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/// Waits with one generous deadline, which `year.patience` sets in seconds.
final class Wait {
  static final Duration PATIENCE = Duration.ofSeconds(Integer.getInteger("year.patience", 300));

  private static final Duration NOTICE = Duration.ofSeconds(20);

  private Wait() {}

  static <T> T until(String description, Callable<T> probe, Predicate<? super T> condition) {
    var noticeNs = new AtomicLong(System.nanoTime() + NOTICE.toNanos());
    Callable<T> logged =
        () -> {
          T seen = probe.call();
          if (System.nanoTime() - noticeNs.get() > 0) {
            noticeNs.addAndGet(NOTICE.toNanos());
            System.out.printf("        waiting until %s; last seen: %s%n", description, seen);
          }
          return seen;
        };
    return Await.until(description, PATIENCE, Duration.ofMillis(400), logged, condition);
  }

  static void until(String description, Callable<Boolean> condition) {
    until(description, condition, held -> held);
  }
}
