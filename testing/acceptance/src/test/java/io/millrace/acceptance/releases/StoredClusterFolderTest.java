package io.millrace.acceptance.releases;

import static io.millrace.acceptance.releases.InitializedCluster.HOSTS;
import static io.millrace.acceptance.releases.InitializedCluster.NAME;
import static io.millrace.acceptance.releases.InitializedCluster.REVOKED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import io.millrace.acceptance.migration.Contents;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Today's build runs and extends the [InitializedCluster] of each release.
@OnlyMillrace
class StoredClusterFolderTest {
  private static final String ADDED = "127.0.0.4";

  @AutoClose private final InitializedCluster cluster = new InitializedCluster();

  static Stream<Release> releases() {
    return Release.having(NAME + ".zip");
  }

  @ParameterizedTest
  @MethodSource("releases")
  void theClusterRunsFromItsFilesAndAcceptsANewBroker(Release release) throws IOException {
    cluster.unpack(release);
    cluster.start();
    cluster.run("health --wait 120");
    try (Clients clients = cluster.clients()) {
      Contents.same("today's build", Contents.of(clients), release.contents(NAME));
      new Writing(clients, 2).records("orders", 2, 6, 8);
    }
    try (Clients alice = alice(release)) {
      assertThat(alice.readAll("orders")).hasSize(8);
    }

    if (Files.exists(cluster.certificate(REVOKED))) {
      theRevokedCertificateIsRefused();
    }

    assertThat(cluster.init().lines()).isNotEmpty().allMatch(line -> line.endsWith("unchanged"));
    cluster.attempt("cluster init " + ADDED + " --add --dir " + cluster.folder).expectSuccess();
    cluster.start(4, ADDED);
    assertThat(cluster.run("broker list")).contains(ADDED);

    aLostDiskIsNotFormatted();
  }

  private void theRevokedCertificateIsRefused() throws IOException {
    assertThat(cluster.run("cert list --dir " + cluster.folder).lines())
        .filteredOn(line -> line.contains("  revoked  "))
        .singleElement(STRING)
        .contains("CN=" + REVOKED);
    try (Clients revoked = cluster.clients(REVOKED)) {
      assertThatThrownBy(() -> revoked.admin().describeCluster().nodes().get())
          .hasCauseInstanceOf(SslAuthenticationException.class);
    }
  }

  private void aLostDiskIsNotFormatted() {
    cluster.kill(2);
    Suite.delete(cluster.logDir(2));
    Program.Ended refused = cluster.startCommand(HOSTS.get(1)).run();
    assertThat(refused.exitCode()).isOne();
    assertThat(refused.err()).contains("shows that it has run before");
  }

  private Clients alice(Release release) throws IOException {
    String password = Files.readString(release.file("files/password.txt")).strip();
    return new Clients(
        HOSTS.getFirst() + ":" + (cluster.basePort + 3),
        Map.of(
            "security.protocol", "SASL_SSL",
            "sasl.mechanism", "SCRAM-SHA-512",
            "sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required"
                    + " username=alice password=\"%s\";".formatted(password),
            "ssl.truststore.type", "PEM",
            "ssl.truststore.location", cluster.folder.resolve("ca.pem").toString()));
  }
}
