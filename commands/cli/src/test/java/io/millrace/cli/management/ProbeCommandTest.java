package io.millrace.cli.management;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.cli.CommandRun;
import io.millrace.toolkit.ExitCode;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProbeCommandTest {
  private static final String PROBE = "millrace probe --duration 1 --max-delay 2s";
  @TempDir Path directory;

  @Test
  void coversAnAddedBrokerAndKeepsOutOfOtherTopics() throws Exception {
    try (var node = new ManagedNode(directory, Map.of("change.consent.required", "true"))) {
      JsonNode first = node.json(PROBE);
      assertThat(first.findValuesAsText("operation"))
          .containsExactly("produce", "consume", "commit");
      assertThat(first.path("p50_ms").asDouble()).isPositive();
      assertThat(node.run("millrace config describe topic __millrace_probe").out())
          .containsPattern("trash.enable\\W+false");

      try (var _ = node.addBroker()) {
        ManagedNode.await(() -> node.json(PROBE).findValuesAsText("broker").contains("2"));
      }
      assertThat(node.run(PROBE + " --topic orders").status()).isEqualTo(ExitCode.USAGE);
    }
  }

  @Test
  void exportsAnOutageThatPrecedesItsStart() throws Exception {
    try (var refusing = new Socket()) {
      refusing.bind(new InetSocketAddress("127.0.0.1", 0));
      String listener = freeAddress();
      String[] command = {
        "probe", "-b", "127.0.0.1:" + refusing.getLocalPort(), "--listener", listener
      };
      Thread probe = Thread.ofPlatform().start(() -> CommandRun.withInput("", command));
      try {
        ManagedNode.await(
            () -> scrape(listener).matches("(?s).*failures_total\\{broker=\"-1\"\\S+ [1-9].*"));
      } finally {
        probe.interrupt();
        probe.join();
      }
    }
  }

  /// Prometheus' `rate` and `increase` miss what precedes the first sample of a series.
  @Test
  void everyCounterThatAnAlertReadsExistsAtZeroFirst() throws Exception {
    List<String> counters =
        Pattern.compile("(?:rate|increase)\\((\\w+_total)")
            .matcher(Files.readString(Path.of("src/distribution/config/alerts.yml")))
            .results()
            .map(it -> it.group(1))
            .distinct()
            .toList();
    assertThat(counters).contains("millrace_probe_failures_total");

    String listener = freeAddress();
    try (var node = new ManagedNode(directory)) {
      String[] command = {
        "probe", "-b", "127.0.0.1:" + node.port, "--listener", listener, "--max-delay", "10min"
      };
      Thread probe = Thread.ofPlatform().start(() -> CommandRun.withInput("", command));
      node.createTopic("jobs", 1);
      Map<String, Object> config = node.connection();
      config.put("group.id", "workers");
      try (var worker =
          new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
        worker.subscribe(List.of("jobs"));
        ManagedNode.await(() -> {
          worker.poll(Duration.ofMillis(100));
          return node.metric("millrace_share_start_offset", "workers").getCount() > 0
              && scrape(listener).contains("broker=\"1\"");
        });

        String samples = node.metrics() + scrape(listener);
        for (String counter : counters) {
          assertThat(samples.lines().filter(it -> it.startsWith(counter)))
              .as(counter)
              .isNotEmpty()
              .allMatch(it -> it.endsWith(" 0"));
        }
        assertThat(samples.lines().filter(it -> it.startsWith("millrace_probe_failures_total")))
            .as("each operation, for the broker and for partitions without a leader")
            .hasSize(6);
      } finally {
        probe.interrupt();
        probe.join();
      }
    }
  }

  private static String freeAddress() throws IOException {
    try (var free = new ServerSocket(0)) {
      return "127.0.0.1:" + free.getLocalPort();
    }
  }

  private static String scrape(String listener) throws IOException {
    try (var in = URI.create("http://" + listener + "/metrics").toURL().openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (ConnectException _) {
      return "";
    }
  }
}
