package io.millrace.acceptance.ecosystem;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// `config/elastic/load` against a fake of OpenSearch's Index State Management.
@OnlyMillrace
class IndexPolicyLoadTest {
  private static final String POLICY = "/_plugins/_ism/policies/millrace";

  /// Responses, as `STATUS BODY`, by the beginning of `METHOD PATH`.
  private final Map<String, String> faults = new ConcurrentHashMap<>();

  /// 0 while there is no policy.
  private final AtomicInteger version = new AtomicInteger();

  private HttpServer server;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.getRequestBody().readAllBytes();
            String[] response = respond(exchange).replace('\'', '"').split(" ", 2);
            exchange.sendResponseHeaders(Integer.parseInt(response[0]), 0);
            exchange.getResponseBody().write(response[1].getBytes(StandardCharsets.UTF_8));
          }
        });
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  @Test
  void createsAndReplacesThePolicyWithoutAWarning() {
    assertThat(load().expectSuccess().err()).isEmpty();
    assertThat(load().expectSuccess().err()).isEmpty();
    assertThat(version).hasValue(2);
  }

  @ParameterizedTest
  @CsvSource({
    "GET /_plugins,                 403 forbidden,              1",
    "PUT /_plugins,                 400 Invalid field: [staets], 1",
    "PUT /_plugins,                 409 version conflict,       1",
    "PUT /_component_template,      302 moved,                  2",
    "PUT /_index_template,          200 {\"acknowledged\":false}, 2",
    "POST /_plugins,                200 {\"failures\":true},      2"
  })
  void reportsAFailedStepAndKeepsAPolicy(String request, String response, int versionAfter) {
    version.set(1);
    faults.put(request, response);

    Program.Ended result = load();

    assertThat(result.exitCode()).isEqualTo(1);
    assertThat(result.err()).contains(response.substring(4));
    assertThat(version).hasValue(versionAfter);
  }

  private String respond(HttpExchange exchange) {
    String request = exchange.getRequestMethod() + " " + exchange.getRequestURI();
    for (var fault : faults.entrySet()) {
      if (request.startsWith(fault.getKey())) {
        return fault.getValue();
      }
    }
    int current = version.get();
    if (request.equals("GET /")) {
      return "200 {'version':{'distribution':'opensearch'}}";
    } else if (request.equals("GET " + POLICY)) {
      return current == 0
          ? "404 Policy not found"
          : "200 {'_seq_no':%s,'_primary_term':7,'policy':{}}".formatted(current);
    } else if (request.equals("DELETE " + POLICY)) {
      version.set(0);
    } else if (request.startsWith("PUT " + POLICY)) {
      String condition = current == 0 ? "" : "?if_seq_no=" + current + "&if_primary_term=7";
      if (!request.endsWith(POLICY + condition)) {
        return "409 version conflict";
      }
      version.incrementAndGet();
    } else if (request.contains("change_policy")) {
      return "400 Validation Failed: 1: no documents to get;";
    }
    return "200 {'acknowledged':true}";
  }

  private Program.Ended load() {
    return Program.ofSystem(
            "sh",
            "dash",
            Suite.basedir()
                .resolve("../../commands/cli/src/distribution/config/elastic/load")
                .toString(),
            "http://127.0.0.1:" + server.getAddress().getPort())
        .run();
  }
}
