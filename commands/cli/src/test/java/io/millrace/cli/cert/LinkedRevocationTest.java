package io.millrace.cli.cert;

import static io.millrace.cli.cert.TlsNodes.await;
import static io.millrace.cli.cert.TlsNodes.responds;
import static io.millrace.cli.cert.TlsNodes.serial;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.CommandRun;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A source and its mirror that share a CA.
class LinkedRevocationTest {
  @TempDir Path directory;
  @AutoClose private TlsNodes source;
  @AutoClose private TlsNodes mirror;
  private Path admin;

  private String succeed(TlsNodes cluster, String command) {
    CommandRun run = cluster.run(admin, command);
    assertThat(run.status()).as(run.out() + run.err()).isZero();
    return run.out();
  }

  /// @param clients the mirror's listener for applications; SSL is the inter-broker listener
  @ParameterizedTest
  @ValueSource(strings = {"USERS", "SSL"})
  void theMirrorRefusesClientsThatTheSourceHasRevokedButNoNodes(String clients) throws Exception {
    source = new TlsNodes(Files.createDirectory(directory.resolve("source")));
    admin = source.issue("admin", "admin", 100);
    source.issueNode(1, "127.0.0.1", 100);
    source.configure(1, "broker,controller");
    source.start(1);
    mirror = new TlsNodes(Files.createDirectory(directory.resolve("mirror")));
    mirror.authority.install(source.authority.signer(), List.of());
    Path node = mirror.issueNode(1, "127.0.0.1", 100);
    Path otherNode = mirror.issueNode(2, "127.0.0.1", 100);
    Map<String, String> settings = mirror.configure(1, "broker,controller");
    if (clients.equals("USERS")) {
      settings.put("listener.security.protocol.map", "SSL:SSL,USERS:SSL,CONTROLLER:SSL");
    }
    settings.put("link.remote.eu.bootstrap.servers", "127.0.0.1:" + source.port(1, "SSL"));
    source.client(admin).forEach((key, value) -> settings.put("link.remote.eu." + key, value));
    mirror.start(1);
    Path leaked = source.issue("billing", "billing", 100);
    succeed(source, "topic create orders");
    succeed(mirror, "link create dr --remote eu --acls --execute");

    try (Socket open = mirror.connect(mirror.context(leaked), 1, clients)) {
      assertThat(responds(open)).isTrue();
      for (Path file : List.of(node, otherNode, leaked)) {
        succeed(source, "cert revoke " + file + " --execute");
      }
      await(() -> !responds(open));
    }

    assertThat(mirror.accepts(mirror.context(leaked), 1, clients)).isFalse();
    assertThat(mirror.accepts(mirror.context(otherNode), 1, "SSL")).isTrue();
    assertThat(mirror.accepts(mirror.context(otherNode), 1, "CONTROLLER")).isTrue();
    assertThat(mirror.run(admin, "health").out())
        .contains(serial(node) + ") is revoked in a linked cluster");

    Path backup = directory.resolve("backup");
    succeed(mirror, "backup create --file " + backup);
    mirror.stop(1);
    Utils.delete(mirror.data(1).toFile());
    mirror.start(1);
    succeed(mirror, "backup restore --file " + backup + " --execute");
    await(() -> !mirror.accepts(mirror.context(leaked), 1, clients));
    assertThat(mirror.accepts(mirror.context(otherNode), 1, "CONTROLLER")).isTrue();
  }
}
