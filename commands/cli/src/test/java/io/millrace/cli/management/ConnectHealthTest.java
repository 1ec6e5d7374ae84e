package io.millrace.cli.management;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The command line and the console report the latest states in a Connect status topic.
class ConnectHealthTest {
  private static final String TOPIC = "docker-connect-status";
  private static final String FAILED =
      """
      {"state": "FAILED", "worker_id": "w:8083",
       "trace": "Outer\\n\\tat a\\nCaused by: Middle\\n\\tat b\\nCaused by: Root: no\\n  Detail: why\\n\\t... 3 more\\nCaused by: NoMessage\\n\\tat c"}
      """;

  @Test
  void aConsoleWithMasksHidesTheCause(@TempDir Path dir) throws Exception {
    try (var node = new ManagedNode(dir, Map.of("console.masks", "t:value=hide"));
        var producer =
            new KafkaProducer<>(
                node.connection(), new StringSerializer(), new StringSerializer())) {
      var topic = new NewTopic(TOPIC, 1, (short) 1).configs(Map.of("cleanup.policy", "compact"));
      node.admin.createTopics(List.of(topic)).all().get();
      producer.send(new ProducerRecord<>(TOPIC, "status-connector-broken", FAILED)).get();

      assertThat(node.get("overview").toString()).contains("cause hidden").doesNotContain("Root");
      assertThat(node.json("millrace health").toString())
          .contains("Root")
          .doesNotContain("exposure");
    }
  }

  @Test
  void reportsOnlyCurrentFailuresWithTheirRootCauses(@TempDir Path dir) throws Exception {
    try (var node = new ManagedNode(dir);
        var producer =
            new KafkaProducer<>(
                node.connection(), new StringSerializer(), new StringSerializer())) {
      node.admin
          .createTopics(
              List.of(
                  new NewTopic(TOPIC, 1, (short) 1)
                      .configs(Map.of("cleanup.policy", "compact", "compression.type", "gzip"))))
          .all()
          .get();
      String[][] records = {
        {"status-task-restarted-0", FAILED},
        {"status-connector-deleted", FAILED},
        {"status-task-eu-1-12", FAILED},
        {"status-task-malformed-0", "{"},
        {"status-connector-broken", FAILED},
        {"status-task-restarted-0", "{\"state\": \"RUNNING\"}"},
        {"status-connector-deleted", null},
        {"status-connector-restarted", "{\"state\": \"RUNNING\"}"}
      };
      for (String[] record : records) {
        producer.send(new ProducerRecord<>(TOPIC, record[0], record[1])).get();
      }

      for (JsonNode report : List.of(node.json("millrace health"), node.get("overview"))) {
        assertThat(report.toString())
            .contains(
                "12 of connector eu-1 failed on w:8083 (Root: no Detail: why)",
                "connect restart broken --failed",
                "Connect worker is running for")
            .doesNotContain("restarted", "deleted", "malformed");
      }
    }
  }
}
