package io.millrace.export;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.config.NodeConfig;
import io.millrace.export.FakeServer.Got;
import io.millrace.export.FakeServer.Told;
import io.millrace.export.event.LogEvent;
import io.millrace.runtime.metrics.Exposition;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.shaded.io.opentelemetry.proto.collector.logs.v1.ExportLogsServiceRequest;
import org.junit.jupiter.api.Test;

class ExportsTest {

  private static Exports exports(String... pairs) throws Exception {
    Map<String, String> properties = new HashMap<>(Map.of("node.id", "7"));
    for (int i = 0; i < pairs.length; i += 2) {
      properties.put(pairs[i], pairs[i + 1]);
    }
    Exports exports = Exports.of(NodeConfig.parse(properties));
    exports.startSenders();
    return exports;
  }

  private static LogEvent line(String message) {
    return new LogEvent(1_766_327_528_123L, "WARN", "main", "io.millrace.Test", message, null);
  }

  private static String figures(Exports exports) {
    Exposition out = new Exposition();
    exports.metrics().forEach(source -> source.write(out));
    return out.toString();
  }

  @Test
  void aBusyStoreGetsWhatItDidNotTakeAgainAndNothingElse() throws Exception {
    String partly =
        """
        {"items":[{"create":{"status":201}},
          {"create":{"status":429,"error":{"type":"busy","reason":"later"}}},
          {"create":{"status":400,"error":{"type":"mapper","reason":"no date"}}}]}
        """;
    String one = "{\"items\":[{\"create\":{\"status\":201}}]}";
    try (FakeServer store =
        new FakeServer(new Told(503, ""), new Told(200, partly), new Told(200, one))) {
      Exports exports =
          exports("export.elastic.url", store.url(), "export.elastic.api.key", "id:key");
      List.of("first", "second", "third").forEach(text -> exports.line(line(text)));

      Got whole = store.next();
      assertThat(whole.path()).isEqualTo("/_bulk");
      assertThat(whole.authorization()).isEqualTo("ApiKey aWQ6a2V5");
      List<String> lines = new String(whole.body(), StandardCharsets.UTF_8).lines().toList();
      assertThat(lines).hasSize(6);
      assertThat(lines.getFirst()).isEqualTo("{\"create\":{\"_index\":\"logs-millrace-default\"}}");
      assertThat(lines.getLast()).contains("\"message\":\"third\"", "\"service.node.name\":\"7\"");
      assertThat(store.next().body()).isEqualTo(whole.body());
      assertThat(new String(store.next().body(), StandardCharsets.UTF_8))
          .contains("second")
          .doesNotContain("first", "third");
      exports.close();
      assertThat(figures(exports))
          .contains(
              "millrace_export_sent_total{to=\"elastic\"} 2",
              "millrace_export_refused_total{to=\"elastic\"} 1",
              "millrace_export_dropped_total{to=\"elastic\"} 0");
    }
  }

  @Test
  void aCollectorGetsLinesWithTheResourceThatTheUserNamed() throws Exception {
    try (FakeServer collector = new FakeServer()) {
      Exports exports =
          exports(
              "export.otlp.url",
              collector.url() + "/",
              "export.otlp.headers",
              "Authorization=Bearer%20t=1+%2C%",
              "export.otlp.resource.attributes",
              "deployment.environment.name=test");
      exports.line(line("hello"));
      Got got = collector.next();
      exports.close();

      assertThat(got.path()).isEqualTo("/v1/logs");
      assertThat(got.authorization()).isEqualTo("Bearer t=1+,%");
      var logs = ExportLogsServiceRequest.parseFrom(got.body()).getResourceLogs(0);
      assertThat(logs.getResource().getAttributesList())
          .extracting(each -> each.getKey() + "=" + each.getValue().getStringValue())
          .contains("service.name=millrace", "deployment.environment.name=test");
      var record = logs.getScopeLogs(0).getLogRecords(0);
      assertThat(record.getBody().getStringValue()).isEqualTo("hello");
      assertThat(record.getSeverityText()).isEqualTo("WARN");
    }
  }

  @Test
  void settingsThatCannotBeFollowedAreNamedWithoutTheirSecrets() {
    assertThatThrownBy(() ->
            exports(
                "export.elastic.url",
                "https://store:9200",
                "export.elastic.user",
                "me",
                "export.elastic.api.key",
                "geheim"))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("set one of them")
        .hasMessageNotContaining("geheim");
    assertThatThrownBy(() ->
            exports(
                "export.elastic.url",
                "https://store:9200",
                "export.elastic.ssl.truststore.location",
                "/no/such/file"))
        .hasMessageContaining("/no/such/file");
    assertThatThrownBy(() ->
            exports(
                "export.otlp.url",
                "http://127.0.0.1:1",
                "export.otlp.headers",
                "A=geheim%0D%0AB: c"))
        .isInstanceOf(ConfigException.class)
        .hasMessageNotContaining("geheim");
    assertThatThrownBy(() -> exports("export.otlp.url", "http://me:geheim@collector"))
        .hasMessageContaining("export.otlp.url")
        .hasMessageNotContaining("geheim");
  }
}
