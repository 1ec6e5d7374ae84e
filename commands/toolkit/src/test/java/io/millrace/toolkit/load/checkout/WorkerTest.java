package io.millrace.toolkit.load.checkout;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.clients.producer.MockProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;

class WorkerTest {
  @Test
  void aWorkerThatHasEndedDoesNotAbortWhenItsConsumerCloses() {
    var bytes = new ByteArraySerializer();
    var producer = new MockProducer<>(true, null, bytes, bytes);
    var consumer = new MockConsumer<byte[], byte[]>("earliest");
    var orders = new TopicPartition("orders", 0);
    consumer.updateBeginningOffsets(Map.of(orders, 0L));
    consumer.schedulePollTask(() -> {
      consumer.rebalance(List.of(orders));
      consumer.addRecord(new ConsumerRecord<>("orders", 0, 0, new byte[0], new byte[24]));
    });
    producer.commitTransactionException = new TimeoutException("commit");
    var worker = new Worker(consumer, producer, "invoices", 0);

    assertThatThrownBy(() -> worker.run("orders")).isInstanceOf(TimeoutException.class);
    producer.close();

    assertThatCode(() -> worker.onPartitionsRevoked(List.of(orders))).doesNotThrowAnyException();
  }
}
