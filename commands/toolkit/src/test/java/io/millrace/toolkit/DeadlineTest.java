package io.millrace.toolkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class DeadlineTest {

  private final AtomicLong nowNs = new AtomicLong();
  private final Deadline deadline = new Deadline(nowNs::get);
  private final CommandFailure timedOut = new CommandFailure(ExitCode.UNREACHABLE, "late", "");

  DeadlineTest() {
    deadline.start(Duration.ofSeconds(10), () -> timedOut);
  }

  private boolean expiresAfter(int seconds) {
    nowNs.addAndGet(TimeUnit.SECONDS.toNanos(seconds));
    return deadline.hasExpired();
  }

  @Test
  void aCommandThatIgnoresInterruptsIsAbandoned() {
    var never = new CompletableFuture<Integer>();
    expiresAfter(12);
    assertThatThrownBy(() -> deadline.enforce(never::join)).isSameAs(timedOut);
    never.complete(0);
  }

  @Test
  void aCommandIsStalledOnlyWhileItWaitsWithoutProgress() {
    expiresAfter(1);
    assertThat(deadline.isStalled()).isFalse();
    expiresAfter(2);
    assertThat(deadline.isStalled()).isTrue();
    try (var _ = deadline.pause()) {
      assertThat(deadline.isStalled()).isFalse();
    }
    deadline.renew();
    assertThat(deadline.isStalled()).isFalse();
  }

  @Test
  void waitsAddUpAcrossPausesAndFurtherConnections() {
    assertThat(expiresAfter(6)).isFalse();
    try (var _ = deadline.pause()) {
      assertThat(expiresAfter(1_000)).isFalse();
    }
    deadline.start(Duration.ofSeconds(10), () -> timedOut);
    assertThat(expiresAfter(6)).isTrue();
  }

  @Test
  void onlyWaitingWithoutProgressCounts() {
    var records = new AtomicLong();
    var waiting = new AtomicBoolean();
    deadline.track(records::get, waiting::get);
    assertThat(expiresAfter(1_000)).isFalse();
    waiting.set(true);
    for (int i = 0; i < 5; i++) {
      records.incrementAndGet();
      assertThat(expiresAfter(9)).isFalse();
    }
    assertThat(expiresAfter(12)).isTrue();
  }

  @Test
  void aCommandCanLiftItsDeadline() {
    deadline.enforce(() -> {
      Deadline.current().lift();
      return ExitCode.OK;
    });
    assertThat(expiresAfter(1_000)).isFalse();
  }
}
