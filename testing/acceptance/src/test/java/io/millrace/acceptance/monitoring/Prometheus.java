package io.millrace.acceptance.monitoring;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.FreePorts;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/// A Prometheus of its own on the loopback address, with the distribution's configuration. It ends
/// when it is closed, and its data go.
final class Prometheus implements AutoCloseable {

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String PACKAGE = "prometheus";
  private static final Path SHIPPED =
      Suite.basedir().resolve("../../commands/cli/src/distribution/config").normalize();

  private final Path directory;
  private final int port;
  private final Program.Running running;

  private Prometheus(Path directory, int port, Program.Running running) {
    this.directory = directory;
    this.port = port;
    this.running = running;
  }

  /// Scrapes these ports of the loopback address every second.
  static Prometheus start(List<Integer> metricsPorts) throws IOException {
    return start(configured(metricsPorts), shipped("alerts.yml"));
  }

  static Prometheus start(String configuration, String rules) throws IOException {
    Path directory = Suite.scratchDirectory("prometheus");
    Path config = directory.resolve("prometheus.yml");
    Files.writeString(directory.resolve("alerts.yml"), rules);
    Files.writeString(config, configuration);
    Program.ofSystem("promtool", PACKAGE, "check", "config", config.toString())
        .run()
        .expectSuccess();
    int port = FreePorts.chooseOne();
    Program.Running running =
        Program.ofSystem(
                "prometheus",
                PACKAGE,
                "--config.file=" + config,
                "--storage.tsdb.path=" + directory.resolve("data"),
                "--web.listen-address=127.0.0.1:" + port,
                "--log.level=warn")
            .start();
    Prometheus started = new Prometheus(directory, port, running);
    Await.untilTrue("Prometheus is ready", () -> !started.get("/-/ready").isEmpty());
    return started;
  }

  /// The shipped file with nothing changed but where the nodes are and how often they are asked.
  static String configured(List<Integer> metricsPorts) throws IOException {
    String targets =
        metricsPorts.stream().map(at -> "'127.0.0.1:" + at + "'").collect(Collectors.joining(", "));
    return shipped("prometheus.yml")
        .replaceFirst("(?s)  - job_name: millrace-probe.*", "")
        .replace("'127.0.0.1:9404'", targets)
        .replace("scrape_interval: 15s", "scrape_interval: 1s");
  }

  static String shipped(String file) throws IOException {
    return Files.readString(SHIPPED.resolve(file));
  }

  /// A node's metrics, without Prometheus.
  static String scrape(int port, String query) throws IOException {
    return get(port, "/metrics" + query);
  }

  /// The samples that a query gives now.
  JsonNode query(String query) throws IOException {
    String encoded = URLEncoder.encode(query, StandardCharsets.UTF_8);
    return JSON.readTree(get("/api/v1/query?query=" + encoded)).path("data").path("result");
  }

  private String get(String path) throws IOException {
    return get(port, path);
  }

  private static String get(int port, String path) throws IOException {
    try (InputStream in = URI.create("http://127.0.0.1:" + port + path).toURL().openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @Override
  public void close() {
    try (running) {
      running.terminate().awaitEnd(Duration.ofSeconds(30));
    } finally {
      Suite.delete(directory);
    }
  }
}
