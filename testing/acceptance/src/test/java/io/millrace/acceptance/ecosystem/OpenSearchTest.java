package io.millrace.acceptance.ecosystem;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.FreePorts;
import io.millrace.acceptance.harness.Millrace;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.OpenSearchServer;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A node sends its logs and metrics to a real OpenSearch, and each panel of our dashboard finds
/// them.
@OnlyMillrace
class OpenSearchTest {

  private static final Path CONFIG = Millrace.libraries().resolveSibling("config/elastic");

  /// What the dashboard of Metricbeat's Kafka module reads.
  private static final List<String> METRICBEAT =
      List.of(
          "metricset.name",
          "kafka.topic.name",
          "kafka.broker.id",
          "kafka.partition.id",
          "kafka.partition.topic_id",
          "kafka.partition.topic_broker_id",
          "kafka.partition.offset.newest",
          "kafka.partition.offset.oldest",
          "kafka.partition.partition.is_leader",
          "kafka.partition.partition.replica",
          "kafka.consumergroup.id",
          "kafka.consumergroup.offset",
          "kafka.consumergroup.partition");

  @Test
  void eachPanelOfTheDashboardHasData() throws Exception {
    List<Integer> ports = FreePorts.choose(2);
    String node = "127.0.0.1:" + ports.get(0);
    try (OpenSearchServer store = new OpenSearchServer()) {
      Program.ofSystem("sh", "dash", CONFIG.resolve("load").toString(), store.url())
          .run()
          .expectSuccess();
      try (Program.Running running =
          Millrace.command(
                  "start",
                  "--set",
                  "log.dirs=" + Suite.scratchDirectory("exporting"),
                  "--set",
                  "listeners=PLAINTEXT://" + node + ",CONTROLLER://127.0.0.1:" + ports.get(1),
                  "--set",
                  "export.elastic.url=" + store.url(),
                  "--set",
                  "export.interval.ms=1000")
              .start()) {
        Await.untilTrue("the node is ready", () -> running.err().contains("ready on"));
        Path records = Suite.basedir().resolve("pom.xml");
        Millrace.command("produce", "orders", "-b", node).reading(records).run().expectSuccess();
        Millrace.command(
                "consume", "orders", "--from-beginning", "-n", "10", "--group", "g", "-b", node)
            .run()
            .expectSuccess();

        List<DashboardPanel> panels = DashboardPanel.in(CONFIG.resolve("dashboard.ndjson"));
        assertThat(panels).hasSizeGreaterThan(10);
        for (DashboardPanel panel : panels) {
          Await.until(
              panel.title() + " has data",
              () -> store.search(panel.index(), panel.query()),
              panel::showsSomething);
        }
        for (String field : METRICBEAT) {
          Await.until(
              "a document has " + field,
              () -> store.search("metricbeat-*", with(field)),
              answer -> answer.path("hits").path("total").path("value").asInt() > 0);
        }
      }
    }
  }

  private static ObjectNode with(String field) {
    ObjectNode query = new ObjectMapper().createObjectNode();
    query.putObject("query").putObject("exists").put("field", field);
    return query;
  }
}
