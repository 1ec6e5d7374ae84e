package io.millrace.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.config.MetricsSecurity;
import io.millrace.management.metrics.NodeMetrics;
import io.millrace.network.http.HttpServer;
import io.millrace.network.http.Limits;
import io.millrace.network.quota.ClientQuotas;
import io.millrace.network.request.connection.RequestPath;
import io.millrace.network.request.gate.ConnectionGate;
import io.millrace.runtime.metrics.Exposition;
import io.millrace.runtime.metrics.Labels;
import io.millrace.runtime.metrics.MetricSink.Kind;
import io.millrace.runtime.metrics.MetricSource;
import io.millrace.runtime.real.RealWorld;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeRoutesTest {

  private static final int TIMEOUT_MS = 30_000;
  private static final String LAST_LINE = "large{number=\"19999\"} 19999\n";

  private final RealWorld world = RealWorld.builder().build();
  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final List<Socket> sockets = new ArrayList<>();
  private final Map<String, String> properties = new ConcurrentHashMap<>();
  private volatile NodeState state = NodeState.READY;
  private volatile long samples = 20_000;
  private HttpServer server;

  @BeforeEach
  void listen() throws IOException {
    RequestPath path =
        new RequestPath(
            world,
            new ConnectionGate(world.clock(), 11, 1),
            new ConnectionGate(world.clock(), 11, 1),
            ClientQuotas.usual(world.clock()),
            -1);
    MetricSource good = out -> out.meter("answer", "The answer.").sample(42);
    MetricSource bad =
        _ -> {
          throw new IllegalStateException("a broken source");
        };
    MetricSource large =
        out -> {
          long count = samples;
          out.family("large", Kind.GAUGE, "Many.");
          for (long i = 0; i < count; i++) {
            out.sampleAt(Labels.of("number", Long.toString(i)), i);
          }
        };
    NodeMetrics metrics = new NodeMetrics(world, path, List.of(bad, good, large));
    server =
        HttpServer.open(
            "http",
            "127.0.0.1",
            0,
            null,
            () ->
                new NodeRoutes(() -> state, () -> state, metrics, new MetricsSecurity(properties))
                    .table(true),
            Limits.USUAL);
  }

  @AfterEach
  void close() throws IOException {
    disconnect();
    client.close();
    server.close();
    world.close();
  }

  private void disconnect() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
  }

  /// Sends the pieces on a new connection.
  private InputStream send(String... pieces) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port());
    sockets.add(socket);
    socket.setSoTimeout(TIMEOUT_MS);
    for (String piece : pieces) {
      socket.getOutputStream().write(piece.getBytes(StandardCharsets.US_ASCII));
    }
    return socket.getInputStream();
  }

  private HttpResponse<byte[]> get(String path, String... headers) throws Exception {
    var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + path));
    return client.send(
        (headers.length == 0 ? request : request.headers(headers)).build(),
        HttpResponse.BodyHandlers.ofByteArray());
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8);
  }

  @Test
  void answersScrapesOneAfterTheOtherOnAConnection() throws Exception {
    for (int i = 0; i < 3; i++) {
      var response = get("/metrics?x=1");
      assertThat(response.headers().firstValue("Content-Type")).hasValue(Exposition.CONTENT_TYPE);
      assertThat(response.headers().firstValue("Connection")).isEmpty();
      assertThat(text(response.body())).contains("\nanswer_total 42\n").endsWith(LAST_LINE);
    }
  }

  @Test
  void compressesOnlyIfTheScraperAcceptsGzip() throws Exception {
    var response = get("/metrics?names=confluent", "Accept-Encoding", "br, GZIP;q=0.5");

    assertThat(response.headers().firstValue("Content-Encoding")).hasValue("gzip");
    assertThat(text(new GZIPInputStream(new ByteArrayInputStream(response.body())).readAllBytes()))
        .contains("\nanswerpersec 42\n")
        .endsWith(LAST_LINE);
    assertThat(text(get("/metrics", "Accept-Encoding", "gzip;q=0.0").body())).endsWith(LAST_LINE);
  }

  @Test
  void credentialsProtectMetricsButNotProbes() throws Exception {
    properties.put(MetricsSecurity.USER_INFO, "id:key");
    properties.put(MetricsSecurity.TOKEN, "token");

    assertThat(get("/metrics").headers().firstValue("WWW-Authenticate"))
        .hasValue("Basic realm=\"metrics\"");
    for (String wrong : List.of("", "Bearer", "Bearer toke", "Basic token", "Other token")) {
      assertThat(get("/metrics", "Authorization", wrong).statusCode()).as(wrong).isEqualTo(401);
    }
    for (String right : List.of("bearer token", "Basic aWQ6a2V5")) {
      assertThat(get("/metrics", "Authorization", right).statusCode()).as(right).isEqualTo(200);
    }
    List<Integer> guesses = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      guesses.add(get("/metrics", "Authorization", "Bearer guess").statusCode());
    }
    assertThat(guesses).contains(429);
    assertThat(get("/readyz").statusCode()).isEqualTo(200);
  }

  @ParameterizedTest
  @CsvSource({
    "STARTING,200,503",
    "READY,200,200",
    "FENCED,200,503",
    "NO_QUORUM_LEADER,200,503",
    "STOPPING,200,503",
    "FAILED,503,503"
  })
  void probesFollowTheStateOfTheNode(NodeState now, int live, int ready) throws Exception {
    state = now;

    assertThat(get("/livez").statusCode()).isEqualTo(live);
    assertThat(get("/readyz").statusCode()).isEqualTo(ready);
  }

  /// The source never ends, so only a server that streams can respond at all.
  @Test
  void stalledScrapersBlockNoProbeAndReleaseTheirSlotsWhenTheyDisconnect() throws Exception {
    samples = Long.MAX_VALUE;
    for (int i = 0; i < MetricsRoute.MAX_SCRAPES; i++) {
      assertThat(text(send("GET /metrics HTTP/1.1\r\n\r\n").readNBytes(100_000)))
          .contains("large{");
    }
    assertThat(get("/livez").statusCode()).isEqualTo(200);

    samples = 20_000;
    disconnect();

    assertThat(text(get("/metrics").body())).endsWith(LAST_LINE);
  }

  @Test
  void aHeadMayComeInPiecesAndHttp10GetsNoChunks() throws IOException {
    assertThat(text(send("GET /met", "rics HTTP/1.0\r\n", "\r\n").readAllBytes()))
        .contains("\r\n\r\n# HELP")
        .endsWith(LAST_LINE);
  }

  @Test
  void aHeadRequestGetsNoBody() throws IOException {
    assertThat(text(send("HEAD /metrics HTTP/1.1\r\nConnection: close\r\n\r\n").readAllBytes()))
        .startsWith("HTTP/1.1 200")
        .containsOnlyOnce("\r\n\r\n")
        .endsWith("\r\n\r\n");
  }

  @Test
  void otherPathsAndMethodsAreRefusedAndClosed() throws IOException {
    List<InputStream> responses = new ArrayList<>();
    for (String line :
        List.of(
            "GET / HTTP/1.1",
            "GET /metrics?names=nobodys HTTP/1.1",
            "POST /metrics HTTP/1.1",
            "nonsense")) {
      responses.add(send(line + "\r\n\r\n"));
    }
    for (InputStream response : responses) {
      assertThat(text(response.readAllBytes())).startsWith("HTTP/1.1 4");
    }
  }

  @Test
  void aHeadWithoutEndIsRefused() throws IOException {
    InputStream response =
        send("GET /metrics HTTP/1.1\r\nX: " + "a".repeat(Limits.USUAL.headBytes()));

    assertThat(text(response.readNBytes(12))).isEqualTo("HTTP/1.1 431");
  }

  @Test
  void moreConnectionsThanAllowedAreClosedAtOnce() throws IOException {
    for (int i = 0; i < Limits.USUAL.connectionsOfOne(); i++) {
      assertThat(send("HEAD /livez HTTP/1.1\r\n\r\n").read()).isEqualTo('H');
    }
    assertThat(send().read()).isEqualTo(-1);
  }
}
