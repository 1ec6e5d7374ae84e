package io.millrace.console.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.client.CallFailure;
import io.millrace.console.call.Routes;
import io.millrace.console.http.Browser.Reply;
import io.millrace.console.signin.TokenDoor;
import io.millrace.network.http.Answer;
import io.millrace.network.http.HttpRoute;
import io.millrace.network.http.HttpRoutes;
import io.millrace.network.http.HttpServer;
import io.millrace.network.http.Limits;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What the server answers to browsers, to pages of other sites, and to nonsense.
class HttpServerTest {

  private static final int TIMEOUT_MS = 20_000;

  private static final String HOST = "Host: 127.0.0.1:9292\n";
  private static final String CALL = HOST + "X-Millrace: 1\nAuthorization: Bearer secret\n";
  private static final String JSON = CALL + "Content-Type: application/json\n";

  private final CountDownLatch interrupted = new CountDownLatch(1);
  private HttpServer server;

  @BeforeEach
  void open() throws IOException {
    open(64, TIMEOUT_MS);
  }

  private void open(int connectionsOfOne, int callMs) throws IOException {
    Routes routes =
        new Routes()
            .get("echo", call -> call.answer(Map.of("q", String.valueOf(call.parameter("q")))))
            .get(
                "lines",
                call -> {
                  try (var lines = call.stream()) {
                    lines.line(Map.of("n", 1));
                    lines.line(Map.of("n", 2));
                  }
                })
            .get(
                "broken",
                call -> {
                  call.stream().line(Map.of("n", 1));
                  throw new CallFailure(500, "no more");
                })
            .get(
                "file",
                call -> {
                  try (OutputStream out = call.download("a\"b\r\nX: 1/ü.csv", "text/csv")) {
                    out.write("1,2".getBytes(StandardCharsets.UTF_8));
                  }
                })
            .get(
                "slow",
                call -> {
                  try {
                    new CountDownLatch(1).await();
                  } finally {
                    interrupted.countDown();
                  }
                })
            .post("change", call -> call.answer(Map.of("name", call.body().path("name").asText())));
    HttpRoute metrics =
        (_, _) -> new HttpRoute.Accepted(0, (_, flow) -> flow.send(Answer.text(200, "up 1")));
    server =
        ConsoleServer.open(
            new ConsoleServer.Setup(
                "127.0.0.1",
                0,
                null,
                () -> List.of("node1.example"),
                new TokenDoor("secret", KafkaPrincipal.ANONYMOUS, false, (_, _, _, _, _) -> true),
                () -> routes,
                () -> new HttpRoutes().get("/metrics", metrics),
                (_, _, _, _, _) -> {},
                null),
            new Limits(
                256,
                connectionsOfOne,
                2_000,
                2_000,
                100,
                1_000,
                3_000,
                48,
                TIMEOUT_MS,
                TIMEOUT_MS,
                callMs,
                TIMEOUT_MS));
  }

  @AfterEach
  void close() {
    server.close();
  }

  private Reply get(String path, String headers) throws IOException {
    return Browser.ask(server.port(), "GET " + path + " HTTP/1.1\n" + headers + "\n");
  }

  private Reply post(String path, String headers, String body) throws IOException {
    return Browser.ask(
        server.port(),
        "POST "
            + path
            + " HTTP/1.1\n"
            + headers
            + "Content-Length: "
            + body.getBytes(StandardCharsets.UTF_8).length
            + "\n\n"
            + body);
  }

  @Test
  void answersACall() throws IOException {
    Reply reply = get("/api/echo?q=" + "a%23b%2Fc%3F%26%3Cscript%3E%22%1B%5B31m", CALL);
    assertThat(reply.status()).isEqualTo(200);
    assertThat(reply.body()).isEqualTo("{\"q\":\"a#b/c?&<script>\\\"\\u001B[31m\"}");
    assertThat(reply.header("Content-Type")).isEqualTo("application/json");
  }

  @Test
  void saysThatNothingHasChanged() throws IOException {
    String tag = get("/api/echo?q=1", CALL).header("ETag");
    Reply again = get("/api/echo?q=1", CALL + "If-None-Match: " + tag + "\n");
    assertThat(again.status()).isEqualTo(304);
    assertThat(again.body()).isEmpty();
    assertThat(get("/api/echo?q=2", CALL + "If-None-Match: " + tag + "\n").status()).isEqualTo(200);
  }

  @Test
  void takesSeveralCallsOnOneConnection() throws IOException {
    try (Browser browser = new Browser(server.port())) {
      for (int i = 0; i < 3; i++) {
        Reply reply = browser.ask("GET /api/echo?q=" + i + " HTTP/1.1\n" + CALL + "\n");
        assertThat(reply.body()).isEqualTo("{\"q\":\"" + i + "\"}");
      }
      assertThat(browser.ask("GET /api/lines HTTP/1.1\n" + CALL + "\n").body())
          .isEqualTo("{\"n\":1}\n{\"n\":2}\n");
      assertThat(browser.ask("GET /api/echo HTTP/1.1\n" + CALL + "\n").status()).isEqualTo(200);
    }
  }

  @Test
  void aStreamThatFailsSaysWhyInItsLastLine() throws IOException {
    assertThat(get("/api/broken", CALL).body()).isEqualTo("{\"n\":1}\n{\"error\":\"no more\"}\n");
  }

  @Test
  void aFileHasItsNameWhateverIsInIt() throws IOException {
    Reply reply = get("/api/file", CALL);
    assertThat(reply.header("Content-Disposition"))
        .isEqualTo("attachment; filename*=UTF-8''a%22b%0D%0AX%3A%201%2F%C3%BC.csv");
    assertThat(reply.body()).isEqualTo("1,2");
  }

  @Test
  void aCallThatTakesTooLongIsInterrupted() throws Exception {
    close();
    open(64, 200);
    assertThat(get("/api/slow", CALL).status()).isEqualTo(504);
    interrupted.await();
  }

  @ParameterizedTest
  @ValueSource(strings = {"evil.test", "evil.test:9292", "127.0.0.1.evil.test", "localhost.evil"})
  void anotherNameIsNotServedOnAnyPath(String host) throws IOException {
    for (String path : List.of("/", "/metrics", "/api/echo", "/console.js")) {
      assertThat(get(path, "Host: " + host + "\nX-Millrace: 1\n").status()).isEqualTo(421);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"localhost", "10.1.2.3:9292", "[::1]:9292", "NODE1.example:80"})
  void addressesAndKnownNamesAreServed(String host) throws IOException {
    assertThat(get("/metrics", "Host: " + host + "\n").body()).isEqualTo("up 1\n");
  }

  @Test
  void onlyOurPagesMayCall() throws IOException {
    String authorized = HOST + "Authorization: Bearer secret\n";
    assertThat(get("/api/echo", authorized).status()).isEqualTo(403);
    assertThat(get("/api/echo", CALL + "Origin: http://127.0.0.1:9999\n").status()).isEqualTo(403);
    assertThat(get("/api/echo", CALL + "Origin: null\n").status()).isEqualTo(403);
    assertThat(get("/api/echo", CALL + "Sec-Fetch-Site: same-site\n").status()).isEqualTo(403);
    assertThat(get("/api/echo", CALL + "Origin: http://127.0.0.1:9292\n").status()).isEqualTo(200);
  }

  @Test
  void formsChangeNothing() throws IOException {
    for (String type :
        List.of("application/x-www-form-urlencoded", "text/plain", "multipart/form-data")) {
      assertThat(post("/api/change", CALL + "Content-Type: " + type + "\n", "{}").status())
          .isEqualTo(415);
    }
    assertThat(post("/api/change", CALL, "{}").status()).isEqualTo(415);
    assertThat(post("/api/change", JSON, "{\"name\":\"ü\"}").body()).isEqualTo("{\"name\":\"ü\"}");
    assertThat(post("/api/change", JSON, "[1]").status()).isEqualTo(400);
    assertThat(post("/api/change", JSON, "{\"name\":").status()).isEqualTo(400);
  }

  @Test
  void aStrangerLearnsOnlyHowToSignIn() throws IOException {
    for (String authorization :
        List.of("", "Authorization: Bearer wrong\n", "Authorization: secret\n")) {
      for (String path : List.of("/api/echo", "/api/session", "/api/unknown")) {
        Reply reply = get(path, HOST + "X-Millrace: 1\n" + authorization);
        assertThat(reply.status()).isEqualTo(401);
        assertThat(reply.body()).contains("\"signIn\":\"token\"");
      }
    }
  }

  @Test
  void otherMethodsAndUnknownCallsAreRefused() throws IOException {
    for (String method : List.of("OPTIONS", "PUT", "DELETE", "TRACE")) {
      assertThat(
              Browser.ask(server.port(), method + " /api/echo HTTP/1.1\n" + CALL + "\n").status())
          .isEqualTo(405);
    }
    assertThat(get("/api/unknown", CALL).status()).isEqualTo(404);
    assertThat(get("/api/change", CALL).status()).isEqualTo(404);
    assertThat(post("/", JSON, "{}").status()).isEqualTo(405);
  }

  @Test
  void whatIsTooLargeIsRefused() throws IOException {
    assertThat(get("/api/echo?q=" + "x".repeat(3_000), CALL).status()).isEqualTo(414);
    assertThat(get("/api/echo", CALL + "X-Much: " + "x".repeat(3_000) + "\n").status())
        .isEqualTo(431);
    assertThat(post("/api/change", JSON, "{\"name\":\"" + "x".repeat(2_000) + "\"}").status())
        .isEqualTo(413);
    assertThat(post("/api/session", JSON, "{\"user\":\"" + "x".repeat(200) + "\"}").status())
        .isEqualTo(413);
  }

  @Test
  void nonsenseIsNoRequest() throws IOException {
    assertThat(Browser.ask(server.port(), "hello\n\n").status()).isEqualTo(400);
    assertThat(get("http://127.0.0.1/api/echo", CALL).status()).isEqualTo(400);
    assertThat(get("/api/echo?q=%zz", CALL).status()).isEqualTo(400);
    assertThat(get("/", "").status()).isEqualTo(400);
    assertThat(get("/", HOST + "Host: evil.test\n").status()).isEqualTo(400);
  }

  @Test
  void oneAddressCannotTakeAllConnections() throws IOException {
    close();
    open(3, TIMEOUT_MS);
    try (Browser one = new Browser(server.port());
        Browser two = new Browser(server.port());
        Browser three = new Browser(server.port())) {
      for (Browser each : List.of(one, two, three)) {
        assertThat(each.ask("GET /metrics HTTP/1.1\n" + HOST + "\n").status()).isEqualTo(200);
      }
      try (Browser four = new Browser(server.port())) {
        assertThat(four.isClosed()).isTrue();
      }
    }
  }

  @Test
  void everyPathIsAPageThatRunsNothingButOurs() throws IOException {
    for (String path : List.of("/", "/topics/a.b%2F..%2F..%2Fx/messages", "/../../etc/passwd")) {
      Reply reply = get(path, HOST);
      assertThat(reply.status()).isEqualTo(200);
      assertThat(reply.body()).startsWith("<!doctype html>");
      assertThat(reply.header("Content-Security-Policy"))
          .contains("default-src 'none'", "frame-ancestors 'none'", "require-trusted-types-for");
      assertThat(reply.header("X-Content-Type-Options")).isEqualTo("nosniff");
    }
    assertThat(get("/assets/gone-12345678.js", HOST).status()).isEqualTo(404);
  }
}
