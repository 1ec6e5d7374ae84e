package io.millrace.acceptance.commands;

import static io.millrace.acceptance.harness.Clients.get;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.LocalCluster;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Smoke;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Whatever is deleted, moved, or made again: no counter that `/metrics` shows ever falls. A
/// monitoring system takes a fall for a restart, and shows all that was ever counted as one spike.
@OnlyMillrace
@Smoke
class CountersTest {

  @RegisterExtension
  static final LocalCluster CLUSTER =
      new LocalCluster(Suite.scratchDirectory("counters").resolve("nodes"));

  /// By node and sample: the last value, also of samples that are gone.
  private final Map<String, Double> last = new LinkedHashMap<>();

  private final List<String> fallen = new ArrayList<>();

  @Test
  void noCounterFalls() throws IOException {
    try (Clients clients = new Clients(CLUSTER.bootstrap())) {
      String orders = Suite.unique("orders");
      String payments = Suite.unique("payments");
      for (String topic : List.of(orders, payments)) {
        CLUSTER.millrace("topic", "create", topic, "-p", "3", "-r", "2");
        write(clients, topic, 3_000);
        assertThat(clients.readAll(topic)).hasSize(3_000);
      }
      look("records flowed");

      int leader = CLUSTER.partition(orders).path("leader").asInt();
      String elsewhere = (leader % 3 + 1) + "," + ((leader + 1) % 3 + 1);
      CLUSTER.millrace("partition", "reassign", orders, "--replicas", elsewhere, "--execute");
      look("partitions moved");

      CLUSTER.millrace("partition", "elect");
      Await.until(
          "another replica leads",
          () -> CLUSTER.partition(orders).path("leader").asInt(),
          now -> now == leader % 3 + 1);
      write(clients, orders, 10);
      look("another leads");

      get(clients.admin().deleteTopics(List.of(orders)).all());
      look("a topic was deleted");

      CLUSTER.millrace("topic", "create", orders, "-p", "1", "-r", "3");
      write(clients, orders, 5);
      look("a topic was made again");

      get(clients.admin().deleteTopics(List.of(orders, payments)).all());
      look("all topics were deleted");
    }
    assertThat(fallen).isEmpty();
    assertThat(last.keySet())
        .anyMatch(sample -> sample.endsWith(" kafka_server_brokertopicmetrics_bytesin_total"));
  }

  private static void write(Clients clients, String topic, int records) {
    clients.produce(
        records,
        i -> new ProducerRecord<>(topic, i % 3 == 0 ? null : "key-" + i, "value-" + i),
        "acks",
        "all");
  }

  /// Compares every node's counters with the last look.
  private void look(String after) throws IOException {
    for (JsonNode node : CLUSTER.nodes()) {
      counters(metrics(node.path("metrics_port").asInt()))
          .forEach((sample, now) -> {
            String id = "node " + node.path("id").asInt() + ": " + sample;
            Double before = last.put(id, now);
            if (before != null && now < before) {
              fallen.add(id + " fell from " + before + " to " + now + " when " + after);
            }
          });
    }
  }

  /// The samples of all families that are counters, histograms or summaries; not the quantiles.
  private static Map<String, Double> counters(String exposition) {
    Map<String, Double> counters = new LinkedHashMap<>();
    Set<String> families = new LinkedHashSet<>();
    for (String line : exposition.lines().toList()) {
      String[] words = line.split(" ");
      if (line.startsWith("# TYPE ")) {
        if (!words[3].equals("gauge")) {
          families.add(words[2]);
        }
      } else if (!line.startsWith("#") && !line.contains("quantile=")) {
        int value = line.lastIndexOf(' ');
        String name = line.substring(0, value).replaceFirst("\\{.*", "");
        if (families.contains(name)
            || families.contains(name.replaceFirst("_(bucket|sum|count)$", ""))) {
          counters.put(line.substring(0, value), Double.parseDouble(line.substring(value + 1)));
        }
      }
    }
    return counters;
  }

  private static String metrics(int port) throws IOException {
    try (InputStream in =
        URI.create("http://127.0.0.1:" + port + "/metrics").toURL().openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
