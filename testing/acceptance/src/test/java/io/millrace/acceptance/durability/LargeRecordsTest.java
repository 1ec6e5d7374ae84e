package io.millrace.acceptance.durability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.OnlyMillrace;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.junit.jupiter.api.Test;

/// `message.max.bytes` of 50 MiB, with the memory that the launcher gives a node in 512 MB.
@OnlyMillrace
class LargeRecordsTest {
  private static final int LIMIT = 50 << 20;

  @Test
  void aRecordIsStoredOrTheStartAndTheProducerAreToldWhyNot() {
    try (NodeProcess node =
        NodeProcess.single(1)
            .with("message.max.bytes", "" + LIMIT)
            .jvmOptions("-Xmx128m -XX:MaxDirectMemorySize=64m")
            .serve()) {
      assertThat(node.output()).contains("message.max.bytes allows " + LIMIT + " bytes, but");
      Clients clients = node.clients();
      String topic = clients.topic("large", 1);

      try (Producer<String, String> producer =
          clients.producer("max.request.size", LIMIT, "buffer.memory", LIMIT)) {
        var refused = producer.send(new ProducerRecord<>(topic, "x".repeat(30_000_000)));
        assertThatThrownBy(refused::get)
            .cause()
            .isInstanceOf(RecordTooLargeException.class)
            .hasMessageContaining("-XX:MaxDirectMemorySize");
        Clients.get(producer.send(new ProducerRecord<>(topic, "x".repeat(26_000_000))));
      }

      assertThat(clients.readAll(topic).stream().map(record -> record.value().length()))
          .containsExactly(26_000_000);
    }
  }
}
