package io.millrace.acceptance.ecosystem;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Commands;
import io.millrace.acceptance.harness.Exclusive;
import io.millrace.acceptance.harness.Millrace;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// `millrace demo commerce` with all of its faults, under a small load.
@Exclusive
@OnlyMillrace
class CommerceDemoTest {
  private static final ObjectMapper JSON = new ObjectMapper();

  @Test
  void allStoresAgreeAfterEveryFault(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory)
      throws Exception {
    Path page = Suite.scratchDirectory("commerce").resolve("demo.html");
    try {
      Program.Ended demo =
          Millrace.command(
                  "demo",
                  "commerce",
                  "--seconds=6",
                  "--orders-per-second=10",
                  "--keep",
                  "--json",
                  "--dir=" + directory,
                  "--html=" + page)
              .with("MILLRACE_OPTS", "-XX:TieredStopAtLevel=1")
              .within(Duration.ofMinutes(15))
              .run()
              .expectSuccess();

      JsonNode result = JSON.readTree(demo.out());
      assertThat(result.path("recovery_ms").fieldNames())
          .toIterable()
          .containsExactly("broker", "worker", "database", "application", "region");
      assertThat(result.findValuesAsText("region")).startsWith("eu", "us");
      for (JsonNode audit : result.path("audits")) {
        Map.of("orders", 4, "cents", 5, "stock", 3, "notifications", 2)
            .forEach((figure, stores) ->
                assertThat(audit.findValuesAsText(figure))
                    .hasSize(stores)
                    .containsOnly(audit.at("/stores/postgresql/" + figure).asText())
                    .doesNotContain("0"));
      }
      assertThat(result.at("/commit_to_consumer/median_ms").isNumber()).isTrue();
      assertThat(Files.readString(page)).contains("<svg", "Killing the region.");

      String openSearch =
          Utils.loadProps(directory.resolve("commerce.properties").toString())
              .getProperty("opensearch.url");
      assertDashboardHasData(openSearch);
      assertAuditFindsOneCent(directory, openSearch);
    } finally {
      Commands.run(List.of("demo", "commerce", "--stop", "--dir=" + directory));
    }
    assertThat(ProcessHandle.allProcesses().map(process -> process.info().toString()))
        .noneMatch(info -> info.contains(directory.toString()));
  }

  private static void assertDashboardHasData(String openSearch) throws Exception {
    List<DashboardPanel> panels =
        DashboardPanel.in(Suite.basedir().resolve("../../examples/commerce/dashboard.ndjson"));
    assertThat(panels).hasSize(3);
    for (DashboardPanel panel : panels) {
      assertThat(
              panel.showsSomething(
                  post(openSearch + "/" + panel.index() + "/_search", panel.query().toString())))
          .as(panel.title())
          .isTrue();
    }
  }

  private static void assertAuditFindsOneCent(Path directory, String openSearch) throws Exception {
    long checkout =
        Long.parseLong(Files.readString(directory.resolve("checkout.pid")).split(" ")[0]);
    ProcessHandle.of(checkout).orElseThrow().destroyForcibly();
    post(openSearch + "/products/_doc/extra", "{\"cents\": 1}");
    Program audit =
        Program.of(
                Path.of(System.getProperty("java.home"), "bin", "java"),
                "-XX:TieredStopAtLevel=1",
                "@commerce.args",
                "audit")
            .in(directory);
    assertThat(
            Await.until(
                    "the audit finds the cent",
                    audit::run,
                    result -> result.out().contains("cents of extra: 1,"))
                .exitCode())
        .isEqualTo(1);
  }

  private static JsonNode post(String url, String body) throws Exception {
    try (var http = HttpClient.newHttpClient()) {
      var request =
          HttpRequest.newBuilder(URI.create(url))
              .header("Content-Type", "application/json")
              .POST(HttpRequest.BodyPublishers.ofString(body));
      return JSON.readTree(http.send(request.build(), HttpResponse.BodyHandlers.ofString()).body());
    }
  }
}
