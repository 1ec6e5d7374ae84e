package io.millrace.acceptance.monitoring;

import static io.millrace.acceptance.harness.Clients.get;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.Exclusive;
import io.millrace.acceptance.harness.Linking;
import io.millrace.acceptance.harness.LocalCluster;
import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Suite;
import io.millrace.acceptance.monitoring.Board.Panel;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The usual boards for Kafka fill with data, as Prometheus gets it by the distribution's
/// configuration from three nodes at work.
@OnlyMillrace
@Exclusive
class BoardsTest {

  @AutoClose private static final NodeProcess SOURCE = Linking.node();

  @RegisterExtension
  static final LocalCluster CLUSTER =
      new LocalCluster(
          Suite.scratchDirectory("boards").resolve("nodes"),
          "link.remote.source.bootstrap.servers=" + SOURCE.bootstrap());

  private static final long HOUR_MS = 3_600_000;
  private static final Pattern SAMPLE = Pattern.compile("(?m)^(\\w+)(?:\\{(.*)})? \\S+$");
  private static final Pattern LABEL = Pattern.compile("(\\w+)=\"(?:[^\"\\\\]|\\\\.)*\"");

  private static @Nullable Clients clients;
  private static @Nullable SteadyLoad load;
  private static @Nullable Prometheus prometheus;

  @BeforeAll
  static void start() throws IOException {
    // First, because the latency of the first election is reported only briefly.
    prometheus =
        Prometheus.start(
            CLUSTER.nodes().stream().map(node -> node.path("metrics_port").asInt()).toList());
    SOURCE.serve();
    SOURCE.clients().topic("mirrored", 3);
    CLUSTER.millrace("link", "create", "source", "--execute");
    clients = new Clients(CLUSTER.bootstrap());
    load = new SteadyLoad(clients, Suite.unique("orders"));
  }

  @AfterAll
  static void stop() {
    try (Clients last = clients;
        SteadyLoad running = load;
        Prometheus scraping = prometheus) {
      assertThat(List.of(last != null, running != null, scraping != null)).doesNotContain(false);
    }
  }

  private static Prometheus prometheus() {
    if (prometheus == null) {
      throw new AssertionError("no Prometheus");
    }
    return prometheus;
  }

  @ParameterizedTest
  @ValueSource(strings = {"strimzi", "confluent", "grafana"})
  void everyPanelHasData(String board) throws IOException {
    List<Panel> panels = Board.read(board).panels();
    assertThat(panels).hasSizeGreaterThan(40);

    Await.until("every panel has data", () -> empty(panels), List::isEmpty);
  }

  @Test
  void everyPanelOfTheLinkDashboardHasData() throws IOException {
    Path file =
        Suite.basedir().resolve("../../commands/cli/src/distribution/config/grafana/links.json");
    assertThat(new ObjectMapper().readTree(file.toFile()).findValuesAsText("expr"))
        .isNotEmpty()
        .allSatisfy(
            query -> Await.until(query, () -> prometheus().query(query), BoardsTest::hasNumber));
  }

  private static List<Panel> empty(List<Panel> panels) throws IOException {
    List<Panel> empty = new ArrayList<>();
    for (Panel panel : panels) {
      // Kafka reports the latency of an election for only a minute.
      String query =
          panel.query().contains("election_latency")
              ? "max_over_time((" + panel.query() + ")[10m:1s])"
              : panel.query();
      if (!hasNumber(prometheus().query(query))) {
        empty.add(panel);
      }
    }
    return empty;
  }

  private static boolean hasNumber(JsonNode samples) {
    for (JsonNode sample : samples) {
      if (Double.isFinite(number(sample.path("value").path(1).asText()))) {
        return true;
      }
    }
    return false;
  }

  private static double number(String text) {
    return text.endsWith("Inf") ? Double.POSITIVE_INFINITY : Double.parseDouble(text);
  }

  /// What boards ask for, and where it is: under whose names, or why nowhere.
  @Test
  void everyMetricOfBoardsIsServedOrLeftOutForAReason() throws IOException {
    List<String> rows = Board.lines("metrics.tsv");
    Await.untilAsserted(
        "the table is right",
        () -> {
          Map<String, TreeSet<String>> strimzi = served("");
          Map<String, TreeSet<String>> confluent = served("?names=confluent");
          List<String> wrong = new ArrayList<>();
          for (String row : rows.subList(1, rows.size())) {
            String[] columns = row.split("\t", -1);
            String where =
                strimzi.containsKey(columns[0])
                    ? confluent.containsKey(columns[0]) ? "both" : "strimzi"
                    : confluent.containsKey(columns[0]) ? "confluent" : "none";
            if (!columns[2].equals(where) || columns[3].isEmpty() == where.equals("none")) {
              wrong.add(row + ": " + where);
            }
          }
          assertThat(rows).hasSizeGreaterThan(150);
          assertThat(wrong).isEmpty();
        });
  }

  /// A group's coordinator, and the leaders of what it reads, may be three nodes.
  @Test
  void sumsOverNodesCountAGroupOnce() {
    String topic = Suite.unique("single");
    CLUSTER.millrace("topic", "create", topic, "-p", "3", "-r", "1");
    Clients asking = Objects.requireNonNull(clients);
    Map<TopicPartition, OffsetAndMetadata> commits = new HashMap<>();
    long dayAgoMs = System.currentTimeMillis() - 24 * HOUR_MS;
    try (Producer<String, String> producer = asking.producer()) {
      for (int partition = 0; partition < 3; partition++) {
        for (int i = 0; i < 10; i++) {
          get(producer.send(new ProducerRecord<>(topic, partition, dayAgoMs, null, "value")));
        }
        commits.put(new TopicPartition(topic, partition), new OffsetAndMetadata(partition));
      }
    }
    get(asking.admin().alterConsumerGroupOffsets(topic, commits).all());

    String group = "{job=\"kafka\",consumergroup=\"" + topic + "\"}";
    sum("sum(kafka_consumergroup_lag" + group + ")", 27);
    sum("sum(kafka_consumergroup_current_offset" + group + ")", 3);
    sum("count(kafka_consumer_lag_millis" + group + " > " + 12 * HOUR_MS + ")", 3);
    sum("sum(kafka_topic_partition_current_offset{job=\"kafka\",topic=\"" + topic + "\"})", 30);
    sum("sum(kafka_topic_partitions{job=\"kafka\",topic=\"" + topic + "\"})", 3);
  }

  private static void sum(String query, int expected) {
    Await.until(
        query + " is " + expected,
        () -> prometheus().query(query).path(0).path("value").path(1).asText(),
        value -> value.equals(Integer.toString(expected)));
  }

  /// The names of all nodes' metrics, with their labels.
  private static Map<String, TreeSet<String>> served(String query) throws IOException {
    Map<String, TreeSet<String>> served = new TreeMap<>();
    for (JsonNode node : CLUSTER.nodes()) {
      Matcher sample = SAMPLE.matcher(Prometheus.scrape(node.path("metrics_port").asInt(), query));
      while (sample.find()) {
        TreeSet<String> labels = served.computeIfAbsent(sample.group(1), _ -> new TreeSet<>());
        if (sample.group(2) != null) {
          LABEL.matcher(sample.group(2)).results().forEach(label -> labels.add(label.group(1)));
        }
      }
    }
    return served;
  }
}
