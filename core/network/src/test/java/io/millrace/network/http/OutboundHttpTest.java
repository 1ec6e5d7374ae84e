package io.millrace.network.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.apache.hc.core5.ssl.SSLContexts;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OutboundHttpTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final char[] PASSWORD = "secret".toCharArray();

  @Test
  void checksTheCertificateItsHostNameAndTheResponseSize(@TempDir Path directory) throws Exception {
    SSLContext tls = selfSignedForLocalhost(directory.resolve("store.p12"));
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

  private static SSLContext selfSignedForLocalhost(Path store) throws Exception {
    List<String> command =
        new ArrayList<>(
            List.of(
                System.getProperty("java.home") + "/bin/keytool", "-keystore", store.toString()));
    command.addAll(
        List.of(
            "-genkeypair -keyalg EC -storepass secret -dname CN=test -ext san=dns:localhost"
                .split(" ")));
    assertThat(new ProcessBuilder(command).start().waitFor()).isZero();
    return SSLContexts.custom()
        .loadKeyMaterial(store, PASSWORD, PASSWORD)
        .loadTrustMaterial(store, PASSWORD)
        .build();
  }
}
