package com.example;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.test.MillraceCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Import;
import org.springframework.kafka.annotation.BackOff;
import org.springframework.kafka.annotation.DltHandler;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.annotation.RetryableTopic;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

@SpringBootTest(
    properties = {"spring.kafka.consumer.auto-offset-reset=earliest", "logging.level.root=error"})
@DirtiesContext
class RetryTopicsTest {
  private static final List<String> FIVE_ATTEMPTS =
      List.of("orders", "orders-retry", "orders-retry", "orders-retry", "orders-retry", "orders-dlt");

  @RegisterExtension
  static final MillraceCluster cluster = MillraceCluster.ofNodes(1).withTopic("orders", 1);

  @Autowired KafkaTemplate<String, String> kafka;
  @Autowired Listener listener;

  @DynamicPropertySource
  static void kafka(DynamicPropertyRegistry properties) {
    properties.add("spring.kafka.bootstrap-servers", cluster::bootstrapServers);
  }

  @Test
  void aRecordGetsAllAttemptsAgainAfterItIsSentBack() throws Exception {
    var order = new ProducerRecord<>("orders", "key", "value");
    order.headers().add("tenant", new byte[] {1});
    kafka.send(order).get();
    assertThat(receivedUntilDeadLetter()).map(ConsumerRecord::topic).isEqualTo(FIVE_ATTEMPTS);

    Process sendBack =
        new ProcessBuilder(
                System.getProperty("launcher"),
                "topic",
                "send-back",
                "orders-dlt",
                "--execute",
                "--timeout=120",
                "--bootstrap-server=" + cluster.bootstrapServers())
            .redirectErrorStream(true)
            .start();
    String output = new String(sendBack.getInputStream().readAllBytes());
    assertThat(sendBack.waitFor()).as(output).isZero();

    var again = receivedUntilDeadLetter();
    assertThat(again).map(ConsumerRecord::topic).isEqualTo(FIVE_ATTEMPTS);
    assertThat(again.get(0).headers()).map(Header::key).containsExactly("tenant");
  }

  private List<ConsumerRecord<String, String>> receivedUntilDeadLetter() throws Exception {
    List<ConsumerRecord<String, String>> records = new ArrayList<>();
    ConsumerRecord<String, String> record;
    do {
      record = listener.received().poll(3, TimeUnit.MINUTES);
      assertThat(record).as("the record after %s", records).isNotNull();
      records.add(record);
    } while (!record.topic().endsWith("-dlt"));
    return records;
  }

  @SpringBootConfiguration
  @EnableAutoConfiguration
  @EnableScheduling
  @Import(Listener.class)
  static class Application {}

  static class Listener {
    private final BlockingQueue<ConsumerRecord<String, String>> received =
        new LinkedBlockingQueue<>();

    BlockingQueue<ConsumerRecord<String, String>> received() {
      return received;
    }

    @RetryableTopic(attempts = "5", backOff = @BackOff(delay = 100))
    @KafkaListener(topics = "orders", groupId = "shop")
    void onOrder(ConsumerRecord<String, String> record) {
      received.add(record);
      throw new IllegalStateException("out of stock");
    }

    @DltHandler
    void onDeadLetter(ConsumerRecord<String, String> record) {
      received.add(record);
    }
  }
}
