package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.config.InvalidConfiguration;
import io.millrace.config.NodeConfig;
import io.millrace.runtime.metrics.Labels;
import io.millrace.runtime.metrics.MetricSink;
import io.millrace.runtime.metrics.Names;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Probes and metrics of real nodes.
class NodeMonitoringTest {

  @TempDir Path data;

  private NodeConfig config(String... overrides) throws InvalidConfiguration {
    Map<String, String> properties = new HashMap<>();
    properties.put("process.roles", "broker,controller");
    properties.put("node.id", "1");
    properties.put("listeners", "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0");
    properties.put("controller.listener.names", "CONTROLLER");
    properties.put("log.dirs", data.resolve("logs").toString());
    properties.put("metrics.listener", "127.0.0.1:0");
    for (int i = 0; i < overrides.length; i += 2) {
      properties.put(overrides[i], overrides[i + 1]);
    }
    return NodeConfig.parse(properties);
  }

  private static String get(Node node, String path) throws Exception {
    try (HttpClient client = HttpClient.newHttpClient()) {
      URI uri = URI.create("http://127.0.0.1:" + node.metricsPort() + path);
      var response =
          client.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
      return response.statusCode() + " " + response.body().strip();
    }
  }

  @Test
  void aControllerServesProbesAndMetrics() throws Exception {
    NodeConfig controller =
        config("process.roles", "controller", "listeners", "CONTROLLER://127.0.0.1:0");
    try (Node node = Node.start(controller, FormatOptions.NONE)) {
      assertThat(get(node, "/livez")).isEqualTo("200 ok");
      assertThat(node.awaitReady()).isTrue();

      assertThat(get(node, "/readyz")).isEqualTo("200 ok");
      assertThat(get(node, "/metrics"))
          .contains("activecontrollercount", "raftmetrics_current_epoch");
    }
  }

  /// A sink blocks on a slow scraper. A lock held meanwhile would block the node's own threads.
  @Test
  void noSourceHoldsAMonitorWhileItWrites() throws Exception {
    try (Node node =
        Node.start(
            config("tier.store", data.resolve("store").toUri().toString()), FormatOptions.NONE)) {
      assertThat(node.awaitReady()).isTrue();
      Map<String, Integer> monitorsByFamily = new TreeMap<>();
      int heldByTest = heldMonitors();

      node.view()
          .metrics()
          .get()
          .write(
              new MetricSink(Names.STRIMZI) {
                @Override
                protected void onFamily(String name, MetricSink.Kind kind, String help) {
                  monitorsByFamily.put(name, heldMonitors());
                }

                @Override
                protected void onSample(String name, Labels labels, double value) {}
              });

      assertThat(monitorsByFamily)
          .containsKeys("kafka_consumergroup_lag", "millrace_tier_cache_bytes");
      monitorsByFamily.values().removeIf(held -> held == heldByTest);
      assertThat(monitorsByFamily).isEmpty();
      assertThat(get(node, "/readyz")).isEqualTo("200 ok");
    }
  }

  private static int heldMonitors() {
    long[] self = {Thread.currentThread().threadId()};
    ThreadInfo thread = ManagementFactory.getThreadMXBean().getThreadInfo(self, true, false)[0];
    return thread.getLockedMonitors().length;
  }

  @ParameterizedTest
  @CsvSource({
    "metrics.basic.auth.user.info,hunter2",
    "metrics.bearer.auth.token,''",
    "metrics.bearer.auht.token,hunter2",
    "metrics.ssl.listener.name,PLAINTEXT"
  })
  void aSettingThatWouldLeaveMetricsUnprotectedStopsTheStart(String key, String value) {
    assertThatThrownBy(() -> config(key, value))
        .isInstanceOf(InvalidConfiguration.class)
        .hasMessageContaining(key)
        .hasMessageNotContaining("hunter2");
  }
}
