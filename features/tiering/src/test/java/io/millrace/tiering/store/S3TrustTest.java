package io.millrace.tiering.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.millrace.tiering.store.real.Authorities;
import io.millrace.tiering.store.real.S3Store;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.apache.kafka.common.config.ConfigException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An S3 server whose certificate is the company's own.
class S3TrustTest {
  private static final String PASSWORD = "changeit";

  @TempDir static Path directory;
  private static HttpsServer server;
  private static String pem;

  @BeforeAll
  static void serve() throws Exception {
    KeyStore keys = selfSigned();
    pem =
        "-----BEGIN CERTIFICATE-----\r\n"
            + Base64.getMimeEncoder().encodeToString(keys.getCertificate("s3").getEncoded())
            + "\r\n-----END CERTIFICATE-----\r\n";
    var managers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    managers.init(keys, PASSWORD.toCharArray());
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(managers.getKeyManagers(), null, null);
    server = HttpsServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.setHttpsConfigurator(new HttpsConfigurator(tls));
    server.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(204, -1);
          exchange.close();
        });
    server.start();
  }

  private static KeyStore selfSigned() throws Exception {
    Path file = directory.resolve("keys.p12");
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
    command.addAll(List.of("-genkeypair", "-alias", "s3", "-keyalg", "EC", "-dname", "CN=s3"));
    command.addAll(List.of("-ext", "san=ip:127.0.0.1"));
    command.addAll(List.of("-keystore", file.toString(), "-storepass", PASSWORD));
    assertThat(new ProcessBuilder(command).start().waitFor()).isZero();
    return KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray());
  }

  @AfterAll
  static void stop() {
    server.stop(0);
  }

  private static String delete(String authorities) {
    return delete(authorities, Map.of());
  }

  private static String delete(String authorities, Map<String, String> environment) {
    S3Store store =
        new S3Store(
            new StoreAddress.Bucket("bucket", ""),
            new StoreSettings(
                Map.of(
                    StoreSettings.S3_ENDPOINT,
                    "https://127.0.0.1:" + server.getAddress().getPort(),
                    StoreSettings.S3_CA_FILE,
                    authorities,
                    StoreSettings.S3_ACCESS_KEY,
                    "test",
                    StoreSettings.S3_SECRET_KEY,
                    "test")),
            environment);
    try {
      return StoreBench.await(then -> store.delete("key", then));
    } finally {
      store.close();
    }
  }

  @Test
  void isReachedThroughAnAuthenticatingProxy() throws IOException {
    String file = Files.writeString(directory.resolve("proxied.pem"), pem).toString();
    try (TunnelProxy proxy = new TunnelProxy(server.getAddress(), "user:p@ss+")) {
      String url = "http://user:p%40ss+@127.0.0.1:" + proxy.port();
      delete(file, Map.of("HTTPS_PROXY", url, "NO_PROXY", "127.0.0.1"));
      assertThat(proxy.tunnels).isEmpty();
      assertThatThrownBy(() -> delete(file, Map.of("HTTPS_PROXY", url.replace("user", "other"))))
          .hasMessageContaining("password in HTTPS_PROXY");
      delete(file, Map.of("HTTPS_PROXY", url));
      assertThat(proxy.tunnels)
          .containsExactly("CONNECT 127.0.0.1:" + server.getAddress().getPort() + " HTTP/1.1");
    }
  }

  @Test
  void isTrustedByAFileAsWindowsSavesIt() throws IOException {
    Path file = Files.writeString(directory.resolve("ca.pem"), "\uFEFF" + pem);
    assertThat(delete(file.toString())).isEqualTo("key");
  }

  @Test
  void isRefusedWithoutTheFileAndTheErrorNamesTheSetting() {
    assertThatThrownBy(() -> delete("")).hasMessageContaining("Set tier.s3.ca.file");
  }

  @Test
  void aFileWithoutCertificatesIsAWrongSetting() throws IOException {
    for (Path file :
        List.of(
            directory.resolve("missing"),
            directory.resolve("keys.p12"),
            Files.writeString(directory.resolve("empty"), ""),
            Files.writeString(directory.resolve("cut"), pem.substring(0, 100)))) {
      assertThatThrownBy(() -> Authorities.in(file.toString()))
          .isInstanceOf(ConfigException.class)
          .hasMessageContainingAll("tier.s3.ca.file", "certificates in PEM");
    }
  }
}
