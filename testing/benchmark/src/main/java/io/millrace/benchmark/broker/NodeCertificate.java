package io.millrace.benchmark.broker;

import io.millrace.toolkit.process.Launcher;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// A new certificate for nodes on the loopback interface, signed with its own key, and the one
/// cipher suite that both makes use.
final class NodeCertificate {
  private static final String PASSWORD = "of-the-store";

  private final Path store;

  /// @param home where its store is made
  NodeCertificate(Path home) throws IOException {
    this.store = home.resolve("node.p12");
    Command.run(
        List.of(
            Path.of(Launcher.java()).resolveSibling("keytool").toString(),
            "-genkeypair",
            "-alias",
            "node",
            "-keyalg",
            "RSA",
            "-keysize",
            "2048",
            "-dname",
            "CN=localhost",
            "-ext",
            "san=ip:127.0.0.1",
            "-storetype",
            "PKCS12",
            "-storepass",
            PASSWORD,
            "-keystore",
            store.toString()),
        home);
  }

  /// Lines of `server.properties` that let a node show it.
  String shown() {
    // Both brokers select the first. Without the others, Millrace could not use BoringSSL.
    return store("keystore")
        + "ssl.cipher.suites=TLS_AES_128_GCM_SHA256,TLS_AES_256_GCM_SHA384,"
        + "TLS_CHACHA20_POLY1305_SHA256\n";
  }

  /// Lines that let a node believe whoever shows it, and nobody else.
  String trusted() {
    return store("truststore");
  }

  /// The settings of a Java client that trusts it.
  Map<String, Object> clientSettings() {
    return Map.of(
        "security.protocol",
        "SSL",
        "ssl.truststore.type",
        "PKCS12",
        "ssl.truststore.location",
        store.toString(),
        "ssl.truststore.password",
        PASSWORD);
  }

  private String store(String use) {
    return """
    ssl.%1$s.type=PKCS12
    ssl.%1$s.location=%2$s
    ssl.%1$s.password=%3$s
    """
        .formatted(use, store, PASSWORD);
  }
}
