package io.millrace.export.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OutboxTest {

  private static final Pace QUICK = new Pace(0, 1, 4, 20_000, 0, 20_000);

  private final List<Integer> arrived = Collections.synchronizedList(new ArrayList<>());

  private SendResult<Integer> take(List<Integer> batch) {
    arrived.addAll(batch);
    return SendResult.accepted(batch.size());
  }

  private static void offer(Outbox<Integer> outbox, int count) {
    for (int i = 0; i < count; i++) {
      outbox.offer(i, 10);
    }
  }

  @Test
  void putStopsWaitingForAStalledReceiverAndRetryAfterOverridesTheBackoff() {
    AtomicInteger attempts = new AtomicInteger();
    Outbox<Integer> outbox =
        new Outbox<>(
            "throttled",
            batch -> {
              if (batch.contains(0)) {
                attempts.incrementAndGet();
              }
              return SendResult.retry(batch, 600_000, "429");
            },
            1_000,
            new Pace(0, 1, 4, 50, 600_000, 20_000));
    outbox.start();

    for (int i = 0; i < 500; i++) {
      outbox.put(i, 10);
    }
    outbox.close();

    assertThat(attempts).hasValue(1);
    assertThat(outbox.delivered().dropped()).isEqualTo(500);
  }

  @ParameterizedTest
  @CsvSource({
    "7,7000",
    "'Thu, 01 Jan 1970 00:02:00 GMT',120000",
    "999999,3600000",
    "-1,0",
    "soon,0"
  })
  void retryAfterIsSecondsOrADate(String header, long delayMs) {
    assertThat(HttpSender.retryAfterMs(header, Instant.EPOCH)).isEqualTo(delayMs);
  }

  @Test
  void whoOffersNeverWaitsForASystemThatHangs() throws Exception {
    CountDownLatch busy = new CountDownLatch(1);
    CountDownLatch hangs = new CountDownLatch(1);
    Outbox<Integer> outbox =
        new Outbox<>(
            "slow",
            batch -> {
              busy.countDown();
              hangs.await();
              return take(batch);
            },
            1_000,
            QUICK);
    outbox.start();
    offer(outbox, 1);
    busy.await();
    offer(outbox, 500);

    assertThat(outbox.delivered()).isEqualTo(new Delivered("slow", 0, 400, 0, 1_000));
    hangs.countDown();
    outbox.close();
    assertThat(arrived).hasSize(101).startsWith(0, 0, 1, 2).endsWith(99);
    assertThat(outbox.delivered()).isEqualTo(new Delivered("slow", 101, 400, 0, 0));
  }

  @Test
  void whatFailsIsSentAgainInItsOrder() {
    AtomicInteger attempts = new AtomicInteger();
    Outbox<Integer> outbox =
        new Outbox<>(
            "shaky",
            batch -> {
              if (attempts.incrementAndGet() <= 3) {
                throw new IOException("connection refused");
              }
              return take(batch);
            },
            1_000,
            QUICK);
    offer(outbox, 10);
    outbox.start();
    outbox.close();
    assertThat(arrived).containsExactly(0, 1, 2, 3, 4, 5, 6, 7, 8, 9);
    assertThat(outbox.delivered()).isEqualTo(new Delivered("shaky", 10, 0, 0, 0));
  }

  @Test
  void aSystemThatIsDeadHoldsUpNoStopAndWhatIsLostIsCounted() {
    Outbox<Integer> outbox =
        new Outbox<>(
            "dead",
            _ -> {
              throw new IOException("connection refused");
            },
            1_000,
            new Pace(0, 600_000, 600_000, 0, 0, 20_000));
    offer(outbox, 10);
    outbox.start();
    outbox.close();
    assertThat(outbox.delivered().sent()).isZero();
    assertThat(outbox.delivered().dropped()).isEqualTo(10);
  }
}
