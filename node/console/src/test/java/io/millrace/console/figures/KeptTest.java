package io.millrace.console.figures;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class KeptTest {

  @Test
  void whoHasNoTimeLeavesTheSearchRunning() throws InterruptedException {
    Semaphore answers = new Semaphore(0);
    Kept<String> kept =
        new Kept<>(
            60_000,
            () -> {
              answers.acquire();
              return "found";
            });
    assertThat(kept.isThereWithin(Duration.ofMillis(1))).isFalse();

    answers.release();
    assertThat(kept.get()).isEqualTo("found");
    assertThat(kept.isThereWithin(Duration.ZERO)).isTrue();
  }

  @Test
  void whatIsFreshIsFoundOnce() throws InterruptedException {
    AtomicInteger finds = new AtomicInteger();
    Kept<Integer> kept = new Kept<>(60_000, finds::incrementAndGet);

    assertThat(kept.get()).isEqualTo(1);
    assertThat(kept.get()).isEqualTo(1);
  }

  @Test
  void whatIsOldIsGivenAwayWhileItIsFoundAnew() throws InterruptedException {
    CountDownLatch goOn = new CountDownLatch(1);
    CountDownLatch again = new CountDownLatch(1);
    AtomicInteger finds = new AtomicInteger();
    Kept<Integer> kept =
        new Kept<>(
            0,
            () -> {
              int find = finds.incrementAndGet();
              if (find > 1) {
                again.countDown();
                goOn.await();
              }
              return find;
            });

    assertThat(kept.get()).isEqualTo(1);
    while (again.getCount() > 0) {
      assertThat(kept.get()).isEqualTo(1);
    }
    assertThat(again.await(30, TimeUnit.SECONDS)).isTrue();
    assertThat(kept.get()).isEqualTo(1);
    goOn.countDown();
  }

  @Test
  void whoAsksAfterAChangeWaitsForTheNewOne() throws InterruptedException {
    AtomicInteger finds = new AtomicInteger();
    Kept<Integer> kept = new Kept<>(60_000, finds::incrementAndGet);
    kept.get();
    kept.forget();

    assertThat(kept.get()).isEqualTo(2);
  }

  @Test
  void aSlowFirstSearchDoesNotDelayTheSecond() throws InterruptedException {
    var searches = new CountDownLatch(2);
    var kept =
        new Kept<>(
            0,
            () -> {
              Thread.sleep(100);
              searches.countDown();
              return "value";
            });

    kept.get();
    kept.get();

    assertThat(searches.await(60, TimeUnit.SECONDS)).isTrue();
  }
}
