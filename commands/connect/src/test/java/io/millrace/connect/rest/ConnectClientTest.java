package io.millrace.connect.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.millrace.network.http.ClientTls;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.cert.Authority;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLParameters;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The client against a fake worker.
class ConnectClientTest {
  private static final InetSocketAddress LOOPBACK = new InetSocketAddress("127.0.0.1", 0);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final String NO_TASKS = "200 {'connector':{'state':'RUNNING'},'tasks':[]}";

  private final List<String> requests = new CopyOnWriteArrayList<>();
  private HttpServer server;

  @AfterEach
  void stop() {
    if (server != null) {
      server.stop(0);
    }
  }

  @Test
  void aRunningConnectorMayHaveNoTasks() throws Exception {
    String address =
        serve(
            HttpServer.create(LOOPBACK, 0), path -> path.endsWith("/tasks") ? "200 []" : NO_TASKS);
    var client = new ConnectClient(address, null, TIMEOUT, Duration.ZERO);

    ConnectorStatus status = client.await("idle", ConnectorStatus.RUNNING);
    assertThat(status.summary()).endsWith("RUNNING  0 of 0 tasks running");
    assertThat(status.lines(false).getLast()).contains("see the worker's log");
  }

  @Test
  void waitsForTasksThatAreConfiguredButNotStarted() throws Exception {
    ConnectClient client =
        worker(path -> {
          if (path.endsWith("/tasks")) {
            return requests.size() < 3 ? "200 []" : "200 [{}]";
          }
          return requests.size() < 6 ? NO_TASKS : NO_TASKS.replace("[]", "[{'state':'FAILED'}]");
        });

    assertThat(client.await("late", ConnectorStatus.RUNNING).failed()).isTrue();
  }

  @Test
  void createsNoConnectorThatTheWorkerCannotAddress() throws Exception {
    ConnectClient client =
        worker(path ->
            switch (path) {
              case "/connectors" -> "201 {}";
              case "/connectors/a%20b/status" ->
                  "404 {'message':'No status found for connector a b'}";
              case "/connectors/a%2Fb/status" -> "404 {'message':'HTTP 404 Not Found'}";
              default -> "400 <h1>Ambiguous URI path encoding</h1>";
            });

    for (String name : List.of("a/b", "100%", "a{b}", ".", "..")) {
      assertThatThrownBy(() -> client.create(name, Map.of()))
          .hasMessageContaining("cannot address");
    }
    assertThat(requests).noneMatch(request -> request.startsWith("POST"));
    client.create("a b", Map.of());
    assertThat(requests).endsWith("POST /connectors");
  }

  @Test
  void acceptsAHostNameWithAnUnderscore() {
    assertThat(new ConnectClient("me:p%40ss@connect_1:8083/", null, TIMEOUT).url())
        .isEqualTo("http://connect_1:8083");
  }

  @Test
  void usesAPrivateCaAndAClientCertificate(@TempDir Path directory) throws Exception {
    var authority = new Authority(directory);
    authority.create("test");
    Path pem = authority.issue("both", List.of("127.0.0.1"), 1);
    var https = HttpsServer.create(LOOPBACK, 0);
    https.setHttpsConfigurator(
        new HttpsConfigurator(
            ClientTls.context(
                Map.of(
                    "ssl.truststore.type",
                    "PEM",
                    "ssl.truststore.location",
                    authority.certificate().toString(),
                    "ssl.keystore.type",
                    "PEM",
                    "ssl.keystore.location",
                    pem.toString()))) {
          @Override
          public void configure(HttpsParameters connection) {
            SSLParameters parameters = getSSLContext().getDefaultSSLParameters();
            parameters.setNeedClientAuth(true);
            connection.setSSLParameters(parameters);
          }
        });
    String url = "https://" + serve(https, _ -> "200 {'kafka_cluster_id':'id'}");
    String trust = "ssl.truststore.type=PEM\nssl.truststore.location=" + authority.certificate();
    Path caOnly = Files.writeString(directory.resolve("ca.properties"), trust);
    Path both =
        Files.writeString(
            directory.resolve("both.properties"),
            trust + "\nssl.keystore.type=PEM\nssl.keystore.location=" + pem);

    assertThat(new ConnectClient(url, both, TIMEOUT).kafkaClusterId()).isEqualTo("id");
    assertThatThrownBy(new ConnectClient(url, null, TIMEOUT)::kafkaClusterId)
        .hasMessageContaining("certification path");
    assertThatThrownBy(new ConnectClient(url, caOnly, TIMEOUT)::kafkaClusterId)
        .isInstanceOfSatisfying(
            CommandFailure.class, it -> assertThat(it.remedy()).contains("--worker-tls"));
    Files.delete(pem);
    assertThatThrownBy(() -> new ConnectClient(url, both, TIMEOUT))
        .hasMessageContainingAll("cannot use", "both.pem");
  }

  /// @param responses maps a path to `STATUS BODY`, with single quotes in JSON
  private ConnectClient worker(UnaryOperator<String> responses) throws IOException {
    return new ConnectClient(
        serve(HttpServer.create(LOOPBACK, 0), responses), null, TIMEOUT, TIMEOUT);
  }

  private String serve(HttpServer unstarted, UnaryOperator<String> responses) {
    server = unstarted;
    server.createContext("/", exchange -> respond(exchange, responses));
    server.start();
    return "127.0.0.1:" + server.getAddress().getPort();
  }

  private void respond(HttpExchange exchange, UnaryOperator<String> responses) throws IOException {
    try (exchange) {
      String path = exchange.getRequestURI().getRawPath();
      requests.add(exchange.getRequestMethod() + " " + path);
      String[] response = responses.apply(path).replace('\'', '"').split(" ", 2);
      exchange.sendResponseHeaders(Integer.parseInt(response[0]), 0);
      exchange.getResponseBody().write(response[1].getBytes(StandardCharsets.UTF_8));
    }
  }
}
