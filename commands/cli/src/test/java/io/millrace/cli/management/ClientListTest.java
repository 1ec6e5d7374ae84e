package io.millrace.cli.management;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClientListTest {
  @Test
  void everyViewNamesTheApplicationsThatCommitAndCreateProducers(@TempDir Path dir)
      throws Exception {
    try (var node = new ManagedNode(dir)) {
      node.createTopic("orders", 1);
      Map<String, Object> config = node.connection();
      for (int i = 0; i < 3; i++) {
        config.put("client.id", "checkout-" + i);
        try (var producer =
            new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
          producer.send(new ProducerRecord<>("orders", "paid")).get();
        }
      }
      node.commit("billing", "orders", 0, 1);

      JsonNode checkout = node.json("millrace client list --sort producers");
      assertThat(checkout.path("client_id").asText()).isEqualTo("checkout-*");
      assertThat(checkout.at("/total/producers").asInt()).isGreaterThanOrEqualTo(3);
      JsonNode committer = node.json("millrace client list --sort commits");
      assertThat(committer.path("client_id").asText()).isEqualTo("adminclient-*");
      assertThat(committer.at("/state_bytes/groups").asLong()).isPositive();
      assertThat(node.json("millrace client list --sort state").get("client_id"))
          .isEqualTo(committer.get("client_id"));
      assertThat(node.json("millrace client list --sort connections").get("connections").asInt())
          .isPositive();
      assertThat(node.run("millrace client list checkout-2").out())
          .contains("checkout-*", "User:ANONYMOUS", "127.0.0.1", "apache-kafka-java")
          .hasLineCount(2);
      assertThat(node.run("millrace client list --sort age").err()).contains("allowed: time");
      assertThat(node.run("millrace top --once --interval 1").out())
          .contains("CLIENTS", "checkout-*");
      assertThat(node.get("clients?q=CHECKOUT").findValuesAsText("clientId"))
          .containsExactly("checkout-*");
      assertThat(node.get("overview").get("changesKnown").asBoolean())
          .as("without an audit log")
          .isFalse();
    }
  }
}
