package io.millrace.console.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class IdleClientTest {

  private static final Duration LONG = Duration.ofHours(1);

  @Test
  void isClosedWhenNobodyWantsIt() throws InterruptedException {
    CountDownLatch closed = new CountDownLatch(1);
    try (var client =
        new IdleClient<>(Duration.ofMillis(1), Object::new, _ -> closed.countDown())) {
      Object first = client.get();

      assertThat(closed.await(30, TimeUnit.SECONDS)).isTrue();
      assertThat(client.get()).isNotSameAs(first);
    }
  }

  @Test
  void isSharedWhileItIsWanted() {
    try (var client = new IdleClient<>(LONG, Object::new, _ -> {})) {
      assertThat(client.get()).isSameAs(client.get());
    }
  }

  @Test
  void isClosedOnce() {
    int[] closed = {0};
    var client = new IdleClient<>(LONG, Object::new, _ -> closed[0]++);
    client.get();
    client.close();
    client.close();

    assertThat(closed[0]).isEqualTo(1);
  }
}
