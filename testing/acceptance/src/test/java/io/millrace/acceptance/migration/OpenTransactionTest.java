package io.millrace.acceptance.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Software;
import java.time.Duration;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;

/// A transaction that was open when Kafka was killed is ended by Millrace, and the other way round.
@OnlyMillrace
class OpenTransactionTest {

  @Test
  void isEndedByWhoeverComesNext() {
    try (NodeProcess node = NodeProcess.single(1).formattedByKafka().serve(Software.KAFKA)) {
      new Filling(node.clients()).one("orders");
      leaveOpen(node, "lost with Kafka");

      node.serve(Software.MILLRACE);
      commit(node, "kept by Millrace");
      leaveOpen(node, "lost with Millrace");

      node.serve(Software.KAFKA);
      commit(node, "kept by Kafka");
      Await.untilAsserted(
          "the markers are written",
          () ->
              assertThat(node.clients().readAll("orders", "isolation.level", "read_committed"))
                  .extracting(ConsumerRecord::value)
                  .contains("kept by Millrace", "kept by Kafka")
                  .doesNotContain("lost with Kafka", "lost with Millrace"));
    }
  }

  private static void leaveOpen(NodeProcess node, String value) {
    Producer<String, String> producer = node.clients().producer("transactional.id", "till-7");
    producer.initTransactions();
    producer.beginTransaction();
    Clients.get(producer.send(new ProducerRecord<>("orders", "k", value)));
    node.kill();
    producer.close(Duration.ZERO);
  }

  private static void commit(NodeProcess node, String value) {
    try (Producer<String, String> producer =
        node.clients().producer("transactional.id", "till-7")) {
      producer.initTransactions();
      producer.beginTransaction();
      Clients.get(producer.send(new ProducerRecord<>("orders", "k", value)));
      producer.commitTransaction();
    }
  }
}
