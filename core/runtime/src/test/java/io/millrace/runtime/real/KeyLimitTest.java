package io.millrace.runtime.real;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.runtime.Peer;
import io.millrace.runtime.World;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An outgoing connection of the JDK's provider reads from BoringSSL beyond the limit of its keys.
/// The JDK reads that limit once, so the connection gets a process of its own.
class KeyLimitTest {
  private static final int RESPONSES = 12;

  /// Over a hundred TLS records, and less than half of the limit.
  private static final int RESPONSE_BYTES = 1_700_000;

  @Test
  void aConnectionOutlivesItsKeys(@TempDir Path directory) throws Exception {
    Path limits =
        Files.writeString(
            directory.resolve("limits"),
            "jdk.tls.keyLimits=AES/GCM/NoPadding KeyUpdate 2^22, ChaCha20-Poly1305 KeyUpdate 2^37");
    Process reader =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "-Djava.security.properties=" + limits,
                "-cp",
                System.getProperty("java.class.path"),
                KeyLimitTest.class.getName())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("output").toFile())
            .start();

    int status = reader.waitFor();

    assertThat(status).as(Files.readString(directory.resolve("output"))).isZero();
  }

  public static void main(String[] arguments) throws IOException {
    try (var boringSsl = new TlsStage(true);
        var jdk = new TlsStage(false)) {
      var server = new Peer();
      var client = new Peer();
      int port = boringSsl.world().network().listen("127.0.0.1", 0, () -> server).port();
      World world = jdk.world();
      world.network().connect(world.loops().getFirst(), "127.0.0.1", port, 60_000, client);
      for (int sent = 1; sent <= RESPONSES; sent++) {
        client.send(new byte[1]);
        jdk.await(CompletableFuture.anyOf(server.received(sent), server.closed));
        server.send(new byte[RESPONSE_BYTES]);
        jdk.await(CompletableFuture.anyOf(client.received(sent * RESPONSE_BYTES), server.closed));
        assertThat(server.closed).isNotDone();
      }
    }
  }
}
