package io.millrace.cli.reference;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.admin.api.ManagementClient;
import io.millrace.admin.api.OpenApi;
import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.config.NodeConfig;
import io.millrace.export.delivery.Delivered;
import io.millrace.export.telemetry.ClientFigures;
import io.millrace.server.FormatOptions;
import io.millrace.server.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.network.ListenerName;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Compares the pages in `docs/reference` with the code and a running node.
/// `-Dreference.update=true` rewrites each page below its marker.
class ReferenceTest {
  private static final String MARKER = "<!-- The rest is generated: see CONTRIBUTING.md. -->\n";

  private static MetricsReference metrics;
  private static JmxReference beans;
  private static JsonNode api;

  @BeforeAll
  static void queryANode(@TempDir Path dir) throws Exception {
    NodeConfig config =
        NodeConfig.parse(
            Map.of(
                "process.roles", "broker,controller",
                "node.id", "1",
                "listeners", "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
                "controller.listener.names", "CONTROLLER",
                "log.dirs", dir.resolve("logs").toString(),
                "tier.store", dir.resolve("store").toUri().toString(),
                "audit.log.file", dir.resolve("audit").toString()));
    metrics = new MetricsReference();
    try (Node node = Node.start(config, FormatOptions.NONE)) {
      assertThat(node.awaitReady()).isTrue();
      String address = "127.0.0.1:" + node.ports().get(new ListenerName("PLAINTEXT"));
      try (Admin admin = Admin.create(Map.of("bootstrap.servers", address))) {
        api = new ManagementClient(admin, 60_000).read(OpenApi.OPERATION, new NoParameters()).get();
        node.view().metrics().get().write(metrics);
        beans = new JmxReference(node.view().metrics().get());
      }
    }
    // The export module adds these sources to a node.
    Delivered.write(metrics, List.of(new Delivered("otlp", 0, 0, 0, 0)));
    new ClientFigures(() -> 0).write(metrics);
  }

  @Test
  void theSettingsAreCurrent() throws IOException {
    assertCurrent("settings.md", SettingsReference.markdown());
  }

  @Test
  void theMetricsAreCurrent() throws IOException {
    assertCurrent("metrics.md", metrics.markdown());
  }

  @Test
  void theMBeansAreCurrent() throws Exception {
    assertCurrent("jmx.md", beans.markdown(metrics.markdown()));
  }

  @Test
  void theOperationsAreCurrent() throws IOException {
    assertCurrent("api.md", ApiReference.markdown(api));
  }

  private static void assertCurrent(String name, String generated) throws IOException {
    Path page = Path.of("../../docs/reference", name);
    String text = Files.readString(page);
    assertThat(text).contains(MARKER);
    String expected = text.substring(0, text.indexOf(MARKER)) + MARKER + generated;
    if (Boolean.getBoolean("reference.update")) {
      Files.writeString(page, expected);
    }
    assertThat(page).as("run this test with -Dreference.update=true").hasContent(expected);
  }
}
