package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CountDownLatch;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ThreadTimesTest {

  private static final String NAME = "thread-of-this-test";

  private final ThreadTimes times = new ThreadTimes();

  /// Has a thread of that name work a little, looks, and lets it end.
  private double afterAnother() throws InterruptedException {
    CountDownLatch worked = new CountDownLatch(1);
    CountDownLatch seen = new CountDownLatch(1);
    Thread thread =
        Thread.ofPlatform()
            .name(NAME)
            .start(() -> {
              long sum = LongStream.range(0, 20_000_000).map(i -> i ^ (i >>> 3)).sum();
              assertThat(sum).isNotZero();
              worked.countDown();
              try {
                seen.await();
              } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
              }
            });
    worked.await();
    double now = times.read().getOrDefault(NAME, 0.0);
    seen.countDown();
    thread.join();
    return now;
  }

  @Test
  void aNamesTimeNeverFalls() throws InterruptedException {
    double first = afterAnother();
    assertThat(first).isPositive();
    assertThat(times.read().get(NAME)).isGreaterThanOrEqualTo(first);
    assertThat(afterAnother()).isGreaterThan(first);
  }
}
