package io.millrace.network.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.apache.hc.client5.http.impl.InMemoryDnsResolver;
import org.apache.hc.core5.ssl.SSLContexts;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OutboundHttpTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final char[] PASSWORD = "secret".toCharArray();

  @Test
  void checksTheCertificateItsHostNameAndTheResponseSize(@TempDir Path directory) throws Exception {
    SSLContext tls = selfSigned(directory, "-dname CN=test -ext san=dns:localhost");
    var server = echoServer(tls);
    try {
      URI url = URI.create("https://localhost:" + server.getAddress().getPort());
      URI byAddress = URI.create("https://127.0.0.1:" + url.getPort());
      var http = new OutboundHttp(tls, TIMEOUT, TIMEOUT, 10);

      assertThatThrownBy(() -> http.post(url, Map.of(), new byte[11]))
          .hasMessageContaining("more than 10 bytes");
      assertThat(http.post(url, Map.of(), new byte[10]).body()).hasSize(10);
      assertThatThrownBy(() -> http.get(byAddress, Map.of()))
          .hasCauseInstanceOf(SSLException.class);
      assertThatThrownBy(() -> new OutboundHttp(null, TIMEOUT, TIMEOUT, 10).get(url, Map.of()))
          .hasCauseInstanceOf(SSLException.class);
    } finally {
      server.stop(0);
    }
  }

  @Test
  void checksAHostNameWithAnUnderscore(@TempDir Path directory) throws Exception {
    SSLContext tls = selfSigned(directory, "-dname CN=my_host");
    var names = new InMemoryDnsResolver();
    names.add("my_host", InetAddress.ofLiteral("127.0.0.1"));
    names.add("other_host", InetAddress.ofLiteral("127.0.0.1"));
    var http = new OutboundHttp(tls, TIMEOUT, TIMEOUT, 10, names);
    var server = echoServer(tls);
    try {
      int port = server.getAddress().getPort();
      assertThat(http.get(URI.create("https://my_host:" + port), Map.of()).status()).isEqualTo(200);
      assertThatThrownBy(() -> http.get(URI.create("https://other_host:" + port), Map.of()))
          .hasCauseInstanceOf(SSLException.class);
    } finally {
      server.stop(0);
    }
  }

  @Test
  void parsesAnAuthorityWithAnUnderscore() {
    assertThat(UrlAuthority.of(URI.create("http://me:p%40ss@my_host:80/a@b")))
        .contains(new UrlAuthority("me:p@ss", "my_host"));
    assertThat(UrlAuthority.of(URI.create("http://[::1]")))
        .contains(new UrlAuthority(null, "[::1]"));
    assertThat(List.of("http://my_host:65536", "http://host:port", "http:///path", "host"))
        .noneMatch(url -> UrlAuthority.of(URI.create(url)).isPresent());
  }

  private static HttpsServer echoServer(SSLContext tls) throws Exception {
    var server = HttpsServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.setHttpsConfigurator(new HttpsConfigurator(tls));
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            byte[] body = exchange.getRequestBody().readAllBytes();
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(body);
          }
        });
    server.start();
    return server;
  }

  private static SSLContext selfSigned(Path directory, String names) throws Exception {
    Path store = directory.resolve("store.p12");
    List<String> command =
        new ArrayList<>(
            List.of(
                System.getProperty("java.home") + "/bin/keytool", "-keystore", store.toString()));
    command.addAll(List.of(("-genkeypair -keyalg EC -storepass secret " + names).split(" ")));
    assertThat(new ProcessBuilder(command).start().waitFor()).isZero();
    return SSLContexts.custom()
        .loadKeyMaterial(store, PASSWORD, PASSWORD)
        .loadTrustMaterial(store, PASSWORD)
        .build();
  }
}
