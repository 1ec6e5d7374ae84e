package io.millrace.acceptance.hostile;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.OnlyMillrace;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;

/// Both exporters, many scrapers and client telemetry together fit a 128 MB heap.
@OnlyMillrace
class MonitoringMemoryTest {

  private static final int PARTITIONS = 7_000;
  private static final int SCRAPERS = 16;
  private static final int EXPORTS = 3;

  private final AtomicLong partitionDocuments = new AtomicLong();
  private final Set<String> otlpMetrics = ConcurrentHashMap.newKeySet();

  @Test
  void aSmallNodeExportsSevenThousandPartitionsWithoutLoss() throws Exception {
    HttpServer receiver = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    receiver.createContext("/", this::receive);
    receiver.start();
    String url = "http://127.0.0.1:" + receiver.getAddress().getPort();
    String settings =
        "export.interval.ms=2000\nexport.elastic.url=" + url + "\nexport.otlp.url=" + url;
    try (NodeProcess node = LittleMemory.node("", settings).serve();
        HttpClient http = HttpClient.newHttpClient()) {
      Admin admin = node.clients().admin();
      subscribeToClientMetrics(admin);
      for (int i = 0; i < PARTITIONS / 1_000; i++) {
        Clients.get(admin.createTopics(List.of(new NewTopic("wide-" + i, 1_000, (short) 1))).all());
      }
      HttpRequest scrape = HttpRequest.newBuilder(LittleMemory.metrics(node)).build();
      try (var _ =
          new KafkaProducer<>(
              Map.<String, Object>of("bootstrap.servers", node.bootstrap()),
              new StringSerializer(),
              new StringSerializer())) {
        long expected = partitionDocuments.get() + EXPORTS * PARTITIONS;
        var scrapes =
            Stream.generate(() -> http.sendAsync(scrape, HttpResponse.BodyHandlers.discarding()))
                .limit(SCRAPERS)
                .toList();
        scrapes.forEach(response -> assertThat(response.join().statusCode()).isEqualTo(200));
        Await.untilTrue("complete exports arrive", () -> partitionDocuments.get() >= expected);
        Await.untilTrue("OTLP has broker and client metrics", () -> otlpMetrics.size() == 2);

        assertThat(
                http.send(scrape, HttpResponse.BodyHandlers.ofLines())
                    .body()
                    .filter(line -> line.matches("millrace_(export|client)_.*")))
            .contains(
                "millrace_export_dropped_total{to=\"elastic\"} 0",
                "millrace_export_dropped_total{to=\"otlp\"} 0",
                "millrace_client_telemetry_forgotten_total 0");
      }
      LittleMemory.mustBeWell(node);
      assertThat(node.output()).doesNotContain("OutOfMemoryError");
    } finally {
      receiver.stop(0);
    }
  }

  private static void subscribeToClientMetrics(Admin admin) {
    var changes =
        Stream.of(new ConfigEntry("metrics", "*"), new ConfigEntry("interval.ms", "1000"))
            .map(entry -> new AlterConfigOp(entry, AlterConfigOp.OpType.SET))
            .toList();
    var subscription = new ConfigResource(ConfigResource.Type.CLIENT_METRICS, "all");
    Clients.get(admin.incrementalAlterConfigs(Map.of(subscription, changes)).all());
  }

  /// Acts as a bulk API, and as a collector without a logs pipeline.
  private void receive(HttpExchange exchange) throws IOException {
    try (exchange) {
      String body =
          new String(
              new GZIPInputStream(exchange.getRequestBody()).readAllBytes(),
              StandardCharsets.ISO_8859_1);
      switch (exchange.getRequestURI().getPath()) {
        case "/_bulk" -> {
          partitionDocuments.addAndGet(
              body.lines().filter(line -> line.contains("offset.oldest")).count());
          var items =
              Collections.nCopies((int) body.lines().count() / 2, "{\"create\":{\"status\":201}}");
          exchange.sendResponseHeaders(200, 0);
          exchange
              .getResponseBody()
              .write(("{\"items\":" + items + "}").getBytes(StandardCharsets.UTF_8));
        }
        case "/v1/metrics" -> {
          Stream.of("kafka.partition.oldest_offset", "org.apache.kafka.producer.")
              .filter(body::contains)
              .forEach(otlpMetrics::add);
          exchange.sendResponseHeaders(200, -1);
        }
        default -> exchange.sendResponseHeaders(404, -1);
      }
    }
  }
}
