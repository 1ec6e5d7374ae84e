package io.millrace.acceptance.deploy;

import io.millrace.acceptance.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Self-signed certificates.
final class Certificates {
  private Certificates() {}

  /// Writes `node.key`, `node.crt` and its copy `ca.pem`.
  static void create(Path directory, String alternativeNames) throws IOException {
    String request =
        "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=node"
            + " -keyout node.key -out node.crt -addext subjectAltName=";
    Program.ofSystem("openssl", "openssl", (request + alternativeNames).split(" "))
        .in(directory)
        .run()
        .expectSuccess();
    Files.copy(directory.resolve("node.crt"), directory.resolve("ca.pem"));
  }
}
