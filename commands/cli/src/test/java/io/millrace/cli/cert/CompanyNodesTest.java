package io.millrace.cli.cert;

import static io.millrace.cli.cert.CompanyCa.CA;
import static io.millrace.cli.cert.CompanyCa.SERVER;
import static io.millrace.cli.cert.CompanyCa.YEAR;
import static io.millrace.cli.cert.TlsNodes.await;
import static io.millrace.cli.cert.TlsNodes.responds;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.CommandRun;
import io.millrace.security.certificate.Certificates;
import io.millrace.toolkit.cert.Authority;
import io.millrace.toolkit.cert.Listener;
import io.millrace.toolkit.cert.Pem;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Running nodes that also trust a company's root.
class CompanyNodesTest {
  @TempDir Path directory;
  @AutoClose private TlsNodes cluster;
  private CompanyCa company;
  private Path admin;
  private Map<String, String> settings;

  @BeforeEach
  void configure() throws IOException {
    cluster = new TlsNodes(directory);
    company = new CompanyCa(Files.createDirectory(directory.resolve("company")));
    trust(company.issue("root", "root", YEAR, CA));
    admin = cluster.issue("admin", "admin", 100);
    cluster.issueNode(1, "127.0.0.1", 100);
    settings = cluster.configure(1, "broker,controller");
  }

  private void trust(X509Certificate ca) throws IOException {
    Files.writeString(
        cluster.authority.certificate(), Pem.text(List.of(ca)), StandardOpenOption.APPEND);
  }

  private X509Certificate presented(int node) {
    return Listener.ask("127.0.0.1", cluster.port(node, "SSL"), List.of()).chain().getFirst();
  }

  @Test
  void anIntermediateThatOnlyClientsSendIsAnnouncedAndNeedsConsent() throws Exception {
    String serial = Certificates.serial(company.issue("issuing", "root", Duration.ofDays(9), CA));
    String idle = Certificates.serial(company.issue("idle", "root", YEAR, CA));
    company.issue("shop", "issuing", YEAR);
    company.issue("leaked", "issuing", YEAR);
    SSLContext shop = cluster.context(company.bundle("shop.pem", "shop.key shop issuing"));
    Path leaked = company.bundle("leaked.pem", "leaked.key issuing leaked");
    String ofRoot = " --issuer CN=root,O=Example --execute";
    cluster.start(1);

    try (Socket open = cluster.connect(shop, 1, "SSL")) {
      assertThat(responds(open)).isTrue();
      assertThat(cluster.run(admin, "health").out())
          .containsPattern("CN=issuing.* expires at .*, and is a CA");
      assertThat(cluster.run(admin, "cert revoke " + serial + ofRoot).err())
          .contains("the CA of connected clients", "--accept loses-access");
      assertThat(cluster.run(admin, "cert revoke " + idle + ofRoot).err())
          .contains("may be a CA", "--accept unknown");
      assertThat(
              cluster
                  .run(admin, "cert revoke " + company.bundle("ca", "root idle") + " --execute")
                  .err())
          .contains("It is a CA", "--accept loses-access");

      assertThat(cluster.run(admin, "cert revoke " + leaked + " --execute").out())
          .contains("of CN=leaked,O=Example revoked");
      assertThat(responds(open)).isTrue();
    }
    assertThat(
            cluster.accepts(
                cluster.context(company.bundle("own.pem", "leaked.key leaked issuing")), 1, "SSL"))
        .isFalse();
  }

  @Test
  void noResumedSessionOutlivesTheClientsCertificateOrItsIssuer() throws Exception {
    company.issue("former", "former", YEAR, CA);
    company.issue("root-lapsed", "former", Duration.ofDays(-1), CA);
    company.issue("lasting", "root", YEAR);
    cluster.start(1);
    SSLContext lasting =
        cluster.context(company.bundle("lasting.pem", "lasting.key lasting root-lapsed"));
    assertThat(cluster.accepts(lasting, 1, "SSL")).isTrue();
    company.issue("brief", "root", Duration.ofSeconds(15));
    X509Certificate last = company.issue("issuing", "root", Duration.ofSeconds(15), CA);
    company.issue("shop", "issuing", YEAR);
    List<SSLContext> expiring =
        List.of(
            cluster.context(company.bundle("brief.pem", "brief.key brief")),
            cluster.context(company.bundle("shop.pem", "shop.key shop issuing")));
    for (SSLContext client : expiring) {
      assertThat(cluster.accepts(client, 1, "SSL")).isTrue();
      assertThat(cluster.accepts(client, 1, "CONTROLLER")).isTrue();
    }

    await(() -> !Certificates.isCurrent(last));

    for (SSLContext client : expiring) {
      assertThat(cluster.accepts(client, 1, "SSL")).isFalse();
      assertThat(cluster.accepts(client, 1, "CONTROLLER")).isFalse();
    }
    assertThat(cluster.accepts(lasting, 1, "SSL")).isTrue();
  }

  @Test
  void noResumedSessionOutlivesTheNodesCertificate() throws Exception {
    Path file = directory.resolve("company/users.pem");
    settings.put("listener.name.users.ssl.keystore.location", file.toString());
    company.issue("users", "root", YEAR, SERVER);
    company.bundle("users.pem", "users.key users");
    cluster.start(1);
    X509Certificate brief = company.issue("users", "root", Duration.ofSeconds(25), SERVER);
    company.bundle("users.pem", "users.key users");
    await(() ->
        Listener.ask("127.0.0.1", cluster.port(1, "USERS"), List.of()).chain().contains(brief));
    SSLContext client = cluster.context(admin);
    assertThat(cluster.accepts(client, 1, "USERS")).isTrue();

    await(() -> !cluster.accepts(client, 1, "USERS"));

    assertThat(Certificates.isCurrent(brief)).isFalse();
  }

  @Test
  void anAddressAsADnsNameIsReportedAndCorrectedWithoutARestart() throws Exception {
    Path file = directory.resolve("company/users.pem");
    settings.put("listener.name.users.ssl.keystore.location", file.toString());
    company.issue("limited", "root", YEAR, CA, "nameConstraints=permitted;DNS:example.com");
    company.issue("users", "limited", YEAR, "subjectAltName=DNS:127.0.0.1");
    company.bundle("users.pem", "users.key users limited");
    cluster.start(1);
    String check = "127.0.0.1:" + cluster.port(1, "USERS");
    assertThat(cluster.run(admin, "health").out()).contains("only for [DNS:127.0.0.1 (not IP");

    company.issue("users", "limited", YEAR, SERVER + ",DNS:h1.example.org");
    company.bundle("users.pem", "users.key users limited");

    await(() -> CommandRun.of("cert", "check", check).out().contains("exclude h1.example.org"));
    assertThat(cluster.run(admin, "health").out())
        .contains("name constraints that exclude h1.example.org")
        .doesNotContain("advertised host");
  }

  @Test
  void aNodeThatMissedACaReplacementTakesNewFilesOnceAnotherNodeAcceptsThem() throws Exception {
    Path trusted = Files.copy(cluster.authority.certificate(), directory.resolve("trusted2.pem"));
    Path former = cluster.issueNode(2, "127.0.0.1", 100);
    cluster.configure(2, "broker").put("ssl.truststore.location", trusted.toString());
    cluster.start(1);
    cluster.start(2);
    var next = new Authority(directory.resolve("next"));
    next.create("Next CA");
    X509Certificate before = presented(2);
    next.issue("node", List.of("127.0.0.1"), 100, former);
    Files.copy(next.certificate(), trusted, StandardCopyOption.REPLACE_EXISTING);
    await(() -> cluster.run(admin, 1, "health").out().contains("Other nodes would not trust"));
    assertThat(presented(2)).isEqualTo(before);

    trust(Pem.leaf(next.certificate()));
    next.issue("node", List.of("127.0.0.1"), 100, cluster.nodeFile(1));
    assertThat(presented(2)).isEqualTo(before);
    cluster.stop(1);
    cluster.start(1);

    await(() -> presented(2).equals(Pem.leaf(former)));
  }

  @Test
  void theOnlyNodeTakesTheFilesOfAnotherCa() throws Exception {
    cluster.start(1);
    var next = new Authority(directory.resolve("next"));
    next.create("Next CA");

    next.issue("node", List.of("127.0.0.1"), 100, cluster.nodeFile(1));
    cluster.authority.trust(Pem.certificates(next.certificate()));

    await(() -> presented(1).equals(Pem.leaf(cluster.nodeFile(1))));
  }
}
