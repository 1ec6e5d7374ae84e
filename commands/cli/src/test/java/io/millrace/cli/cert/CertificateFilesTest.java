package io.millrace.cli.cert;

import static io.millrace.cli.cert.TlsNodes.await;
import static io.millrace.cli.cert.TlsNodes.responds;
import static io.millrace.cli.cert.TlsNodes.serial;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.CommandRun;
import io.millrace.toolkit.cert.Authority;
import io.millrace.toolkit.cert.Pem;
import io.millrace.toolkit.cert.Signer;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.metadata.BrokerRegistration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Changes the files of a node with TLS: its metadata, its CRL and its certificate.
class CertificateFilesTest {
  private static final Path COMPANY = Path.of("src/test/resources/company-ca");

  @TempDir Path directory;
  @AutoClose private TlsNodes cluster;
  private Path admin;
  private Map<String, String> settings;

  @BeforeEach
  void configure() throws Exception {
    cluster = new TlsNodes(directory);
    admin = cluster.issue("admin", "admin", 100);
    cluster.issueNode(1, "127.0.0.1", 100);
    settings = cluster.configure(1, "broker,controller");
  }

  private String succeed(String command) {
    CommandRun run = cluster.run(admin, command);
    assertThat(run.status()).as(run.out() + run.err()).isZero();
    return run.out();
  }

  @Test
  void aRevocationOutlastsARestoreOfOlderMetadataAndReturnsWithABackup() throws Exception {
    Path leaked = cluster.issue("billing", "billing", 100);
    Path metadata = cluster.data(1).resolve("__cluster_metadata-0");
    Path older = Files.createDirectory(directory.resolve("older"));
    cluster.start(1);
    cluster.stop(1);
    try (Stream<Path> files = Files.list(metadata)) {
      for (Path file : files.toList()) {
        Files.copy(file, older.resolve(file.getFileName()));
      }
    }
    cluster.start(1);
    String dir = " --dir " + cluster.certs;
    succeed("cert revoke " + leaked + " --execute" + dir);
    Path backup = directory.resolve("backup");
    succeed("backup create --file " + backup);
    cluster.stop(1);
    Utils.delete(metadata.toFile());
    Files.move(older, metadata);

    cluster.start(1);

    assertThat(cluster.accepts(cluster.context(leaked), 1, "SSL")).isFalse();
    await(() -> cluster.run(admin, "cert list" + dir).status() == 0);

    cluster.stop(1);
    Utils.delete(cluster.data(1).toFile());
    cluster.start(1);

    CommandRun lost = cluster.run(admin, "cert list" + dir);
    assertThat(lost.out()).containsPattern(serial(leaked) + ".*NOT REVOKED");
    assertThat(lost.status()).isEqualTo(1);
    succeed("backup restore --file " + backup + " --execute");
    await(() -> !cluster.accepts(cluster.context(leaked), 1, "SSL"));
  }

  @Test
  void aFaultyCrlIsReportedAndStopsNoTraffic() throws Exception {
    Path listed = cluster.issue("billing", "billing", 100);
    Path crl = directory.resolve("ca.crl");
    settings.put("ssl.crl.location", crl.toString());
    cluster.start(1);
    assertThat(succeed("health --strict")).contains("ca.crl cannot be read");

    try (Socket open = cluster.connect(cluster.context(listed), 1, "SSL")) {
      assertThat(responds(open)).isTrue();
      writeOutdatedCrl(crl, listed, cluster.nodeFile(1));
      await(() -> !responds(open));
    }
    assertThat(succeed("health --strict"))
        .contains(
            "ca.crl is outdated", serial(cluster.nodeFile(1)) + ") is revoked by the CRL file");

    Files.writeString(crl, "not a CRL");
    reloadNow();
    await(() -> succeed("health --strict").contains("ca.crl cannot be read"));
    assertThat(cluster.accepts(cluster.context(listed), 1, "SSL")).isFalse();
  }

  @Test
  void aRevokedCaInTheTrustStoreAppliesToAClientThatDoesNotSendIt() throws Exception {
    Path intermediate = COMPANY.resolve("ec.pem");
    var company = new Authority(directory.resolve("company"));
    company.install(Signer.read(intermediate, COMPANY.resolve("ec-sec1.pem")), List.of());
    Path client = company.issue("billing", List.of(), 10);
    String pem = Files.readString(client);
    Files.writeString(client, pem.substring(0, pem.lastIndexOf("-----BEGIN CERTIFICATE")));
    Files.writeString(
        cluster.authority.certificate(), Files.readString(intermediate), StandardOpenOption.APPEND);
    cluster.start(1);
    String revoke = "cert revoke " + intermediate + " --execute";

    try (Socket open = cluster.connect(cluster.context(client), 1, "SSL")) {
      assertThat(responds(open)).isTrue();
      assertThat(cluster.run(admin, revoke).err())
          .contains("the CA of connected clients")
          .doesNotContain("running nodes");
      succeed(revoke + " --accept loses-access");
      assertThat(responds(open)).isFalse();
    }
    assertThat(cluster.accepts(cluster.context(client), 1, "SSL")).isFalse();
    assertThat(succeed("health --strict")).doesNotContain("revoked");
  }

  @Test
  void theCaOfANodeIsNamedAsSuch() throws Exception {
    signWith("ec.pem");
    cluster.start(1);

    assertThat(cluster.run(admin, "cert revoke " + COMPANY.resolve("ec.pem") + " --execute").err())
        .contains("nodes [1] use it");
  }

  @Test
  void anExpiredCaOfTheNodesIsAnError() throws Exception {
    signWith("ec-expired.pem");
    cluster.start(1);

    CommandRun health = cluster.run(admin, "health");

    assertThat(health.out()).containsPattern("CN=ec .* expired at .*, and is a CA");
    assertThat(health.status()).isEqualTo(1);
  }

  /// Replaces the CA, and the certificates of the node and the administrator.
  private void signWith(String ca) {
    cluster.authority.install(
        Signer.read(COMPANY.resolve(ca), COMPANY.resolve("ec-sec1.pem")), List.of());
    cluster.issue("admin", "admin", 100);
    cluster.issueNode(1, "127.0.0.1", 100);
  }

  @Test
  void aCommandWithAnotherClustersAdministratorKeyIsToldWhyItTimesOut() throws Exception {
    var other = new Authority(directory.resolve("other"));
    other.create("Other CA");
    settings.put("ssl.application.ca.location", other.certificate().toString());
    useScramBetweenBrokers(settings, "node1");
    cluster.start(1);
    assertThat(cluster.accepts(cluster.context(other.issue("shop", List.of(), 10)), 1, "SSL"))
        .isTrue();
    Path foreign = other.issue("admin", List.of(), 10);

    await(() ->
        cluster
            .run(foreign, "topic list --timeout 3")
            .err()
            .contains("seems to refuse this client's certificate"));
  }

  private static void useScramBetweenBrokers(Map<String, String> node, String user) {
    node.put("inter.broker.listener.name", "USERS");
    node.put("sasl.mechanism.inter.broker.protocol", "SCRAM-SHA-512");
    node.put(
        "listener.name.users.scram-sha-512.sasl.jaas.config",
        ScramLoginModule.class.getName() + " required username=" + user + " password=secret;");
  }

  @Test
  void disconnectingTheUserOfAnyNodeNeedsConsent() throws Exception {
    cluster.start(1);
    succeed("user add node1");
    succeed("user add node2");
    cluster.stop(1);
    cluster.issueNode(2, "127.0.0.1", 100);
    for (int id = 1; id <= 2; id++) {
      Map<String, String> node = id == 1 ? settings : cluster.configure(id, "broker");
      node.merge("super.users", ";User:node1;User:node2", String::concat);
      useScramBetweenBrokers(node, "node" + id);
      cluster.start(id);
    }

    for (int id = 1; id <= 2; id++) {
      assertThat(cluster.run(admin, "user remove node" + id + " --disconnect --execute").err())
          .contains("Nodes [" + id + "] authenticate", "--accept loses-access");
    }
    assertThat(succeed("user list")).contains("node1", "node2");

    // Without that consent, the replication continues.
    succeed("topic create orders -p 1 -r 2 -c min.insync.replicas=2");
    succeed("produce orders");
    succeed("user remove node1 --execute");
    succeed("user remove node2 --execute");
    await(() -> cluster.node(1).view().image().scram().mechanisms().isEmpty());
    await(() -> cluster.node(2).view().image().scram().mechanisms().isEmpty());
    succeed("produce orders");
  }

  /// Any change of the broker's settings makes it read its files.
  private void reloadNow() {
    succeed("config set broker 1 max.connections=" + (1_000 + System.nanoTime() % 1_000));
  }

  private void writeOutdatedCrl(Path file, Path... revoked) throws Exception {
    Path pem = directory.resolve("signer.pem");
    Files.writeString(
        pem,
        Files.readString(cluster.certs.resolve("ca-key.pem"))
            + Files.readString(cluster.authority.certificate()));
    Path store = directory.resolve("signer.p12");
    try (var reader = new DefaultSslEngineFactory();
        OutputStream out = Files.newOutputStream(store)) {
      reader.configure(new ConfigDef().withClientSslSupport().parse(cluster.client(pem)));
      KeyStore keys = KeyStore.getInstance("PKCS12");
      keys.load(null, null);
      keys.setKeyEntry(
          "ca",
          reader.keystore().getKey("kafka", null),
          "secret".toCharArray(),
          reader.keystore().getCertificateChain("kafka"));
      keys.store(out, "secret".toCharArray());
    }
    Path next = directory.resolve("next.crl");
    List<String> command =
        new ArrayList<>(
            List.of(Path.of(System.getProperty("java.home"), "bin", "keytool").toString()));
    command.addAll(
        List.of("-gencrl -rfc -alias ca -storepass secret -startdate -2d -validity 1".split(" ")));
    command.addAll(List.of("-keystore", store.toString(), "-file", next.toString()));
    for (Path certificate : revoked) {
      command.addAll(
          List.of("-id", Pem.certificates(certificate).getFirst().getSerialNumber().toString()));
    }
    assertThat(new ProcessBuilder(command).inheritIO().start().waitFor()).isZero();
    Files.move(next, file);
  }

  @Test
  void anotherHostsCertificateIsReportedAndCanBeCorrectedWithoutARestart() throws Exception {
    cluster.start(1);
    cluster.issueNode(2, "other.example.com", 100);
    Map<String, String> broker = cluster.configure(2, "broker");
    Path file = directory.resolve("server.properties");
    Files.write(file, broker.entrySet().stream().map(Object::toString).toList());

    CommandRun check = CommandRun.of("start", "--check", "-c", file.toString());

    assertThat(check.status()).isEqualTo(1);
    assertThat(check.err()).contains("not valid for the advertised host 127.0.0.1");

    cluster.start(2);
    await(() ->
        cluster.node(1).view().image().cluster().brokers().get(2) instanceof BrokerRegistration it
            && !it.fenced());
    CommandRun health = cluster.run(admin, 1, "health");
    assertThat(health.out() + health.err()).contains("certificate", "No subject alternative names");
    assertThat(health.status()).isEqualTo(1);

    cluster.issueNode(2, "127.0.0.1", 100);
    await(() -> cluster.run(admin, "health --strict").status() == 0);
  }

  @Test
  void aNodeWhoseCertificateWasRevokedWithConsentRejoinsWithANewOne() throws Exception {
    cluster.start(1);
    Path revoked = cluster.issueNode(2, "127.0.0.1", 100);
    cluster.configure(2, "broker");
    cluster.start(2);
    await(() -> cluster.run(admin, 1, "health --strict").status() == 0);

    CommandRun revoke =
        cluster.run(admin, 1, "cert revoke " + revoked + " --execute --accept loses-access");

    assertThat(revoke.status()).as(revoke.err()).isZero();
    // Until broker 2 is fenced, the command may send it a request that waits for the controller.
    await(() -> cluster.run(admin, 1, "health --strict --timeout 10").status() == 1);
    cluster.issueNode(2, "127.0.0.1", 100);
    await(() -> cluster.run(admin, 1, "health --strict --timeout 10").status() == 0);
  }
}
