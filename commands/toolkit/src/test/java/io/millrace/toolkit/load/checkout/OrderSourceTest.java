package io.millrace.toolkit.load.checkout;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.clients.producer.MockProducer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;

class OrderSourceTest {
  /// Closing the clients interrupts the step, and waits for it.
  @Test
  void anInterruptEndsTheStep() throws InterruptedException {
    var bytes = new ByteArraySerializer();
    try (var producer = new MockProducer<>(true, null, bytes, bytes)) {
      var source = new OrderSource(producer, "orders", 1, new Account(1, 24), _ -> {});
      Runnable step = source.step(1_000, 100);

      Thread sender =
          Thread.ofPlatform()
              .start(() -> {
                Thread.currentThread().interrupt();
                step.run();
              });
      sender.join();

      assertThat(producer.history()).isEmpty();
    }
  }
}
