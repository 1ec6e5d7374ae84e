package io.millrace.cli.init;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.cli.CommandRun;
import io.millrace.cli.profile.Profiles;
import io.millrace.security.certificate.Certificates;
import io.millrace.toolkit.cert.Authority;
import io.millrace.toolkit.cert.Facts;
import io.millrace.toolkit.cert.IssuedCertificates;
import io.millrace.toolkit.cert.Pem;
import io.millrace.toolkit.cert.Signer;
import io.millrace.toolkit.input.NodeProperties;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/// The commands that issue and replace the certificates in a cluster's directory.
class FolderCommandsTest {
  private static final Path COMPANY = Path.of("src/test/resources/company-ca");

  @TempDir Path home;

  @Test
  void aRenewalWritesEachHostsOwnCertificateAndRecordsIt() {
    init("prod", "h1 h2");
    X509Certificate admin = leaf("prod/admin.pem");

    succeeds("renew --days 30 --bootstrap-name kafka");

    for (String host : List.of("h1", "h2")) {
      Facts facts = Facts.of(leaf("prod/" + host + "/node.pem"), Instant.now());
      assertThat(facts.subject()).isEqualTo("CN=node");
      assertThat(facts.hosts()).containsExactly(host, "kafka");
      assertThat(facts.daysLeft()).isEqualTo(30);
    }
    assertThat(leaf("prod/admin.pem")).isNotEqualTo(admin);
    assertThat(new IssuedCertificates(home.resolve("prod")).all()).hasSize(6);
    assertThat(cert("renew h9").err()).contains("not a host of this cluster");
  }

  @Test
  void aSuperUsersCertificateNeedsConsentUnlessItIsRenewed() {
    init("prod", "h1 --set super.users=User:CN=alice");

    for (String words : List.of("node", "node --replace", "node other --replace", "alice")) {
      CommandRun refused = cert("create " + words);
      assertThat(refused.status()).isOne();
      assertThat(refused.err()).contains("is a super user", "--accept exposes-data");
    }
    assertThat(home.resolve("prod/node.pem")).doesNotExist();

    succeeds("create alice --accept exposes-data");
    assertThat(succeeds("create admin --replace").err()).contains("is a super user");
  }

  @ParameterizedTest
  @CsvSource({"rsa, rsa-pkcs1", "rsa, rsa-pkcs8", "ec, ec-sec1", "ec, ec-pkcs8"})
  void aCompanysCaIsReadInAnyOrderAndFormat(String ca, String key) throws IOException {
    Path file = home.resolve("all.pem");
    Files.writeString(
        file,
        ("subject=Example\n" + company("root") + company(key) + company(ca)).replace("\n", "\r\n"));

    Signer signer = Signer.read(file, file);

    assertThat(FolderCas.names(signer.chain())).containsExactly("CN=" + ca, "CN=root");
  }

  @Test
  void clustersOfOneCaHaveDifferentSuperUsers() throws IOException {
    String options = companyCa("rsa", "rsa-pkcs1");
    init("prod", "h1" + options);
    init("us", "h2" + options);
    succeeds("create admin --replace");

    String superUsers =
        NodeProperties.read(home.resolve("prod/h1/server.properties")).get("super.users");
    assertThat(superUsers.split(";"))
        .containsExactly(principal("prod/h1/node.pem"), principal("prod/admin.pem"))
        .doesNotContain(principal("us/h2/node.pem"), principal("us/admin.pem"));
    assertThat(Pem.certificates(home.resolve("prod/h1/node.pem"))).hasSize(3);
  }

  @ParameterizedTest
  @CsvSource({
    "rsa, ec-sec1, does not match",
    "root, ec-pkcs8, does not match",
    "ec, ec-encrypted, no unencrypted key",
    "ec, ec, no unencrypted key",
    "leaf, ec-sec1, is not a CA"
  })
  void anUnusableCaWritesNothing(String ca, String key, String message) {
    assertThatThrownBy(() ->
            init(
                "prod", "h1 --ca %1$s/%2$s.pem --ca-key %1$s/%3$s.pem".formatted(COMPANY, ca, key)))
        .hasMessageContaining(message);
    assertThat(home).isEmptyDirectory();
  }

  @Test
  void anotherClustersCaStaysOutOfTheHostsTrustStores() throws IOException {
    init("prod", "h1");
    List<X509Certificate> own = certificates("prod/ca.pem");
    Path other = COMPANY.resolve("root.pem");
    // As an administrator of release 0.7 may have done.
    Files.writeString(home.resolve("prod/ca.pem"), Pem.text(own) + company("root"));

    succeeds("trust " + other);
    init("prod", "h2 --add");

    for (String host : List.of("prod/h1/", "prod/h2/")) {
      assertThat(certificates(host + "ca.pem")).isEqualTo(own);
      assertThat(certificates(host + "application-ca.pem")).isEqualTo(Pem.certificates(other));
      assertThat(NodeProperties.read(home.resolve(host + "server.properties")))
          .containsEntry("ssl.application.ca.location", "/etc/millrace/application-ca.pem");
    }
    assertThat(certificates("prod/ca.pem")).hasSize(2);
    assertThat(cert("trust").err()).contains("CN=root", "--accept weakens-guarantee");
    succeeds("trust --accept weakens-guarantee");
    assertThat(certificates("prod/ca.pem")).isEqualTo(own);
  }

  @Test
  void aCaIsReplacedOnlyInOrderAndWithConsentForNodesThatAreDown() throws IOException {
    init("prod", "127.0.0.1 --base-port " + unusedPort());
    succeeds("create shop");
    succeeds("create leaked");
    new IssuedCertificates(home.resolve("prod")).markRevoked(leaf("prod/leaked.pem"));
    X509Certificate former = leaf("prod/ca.pem");
    String company = "ca add --ca %1$s/ec.pem --ca-key %1$s/ec-sec1.pem".formatted(COMPANY);

    assertThat(cert("ca switch").err()).contains("no next CA");
    assertThat(cert(company).err()).contains("becomes a super user");
    succeeds(company + " --accept exposes-data");
    assertThat(certificates("prod/127.0.0.1/ca.pem")).hasSize(2);
    assertThat(cert("ca retire").err()).contains("does not use the next CA");
    assertThat(cert("ca switch").err()).contains("--accept unknown");
    assertThat(Certificates.isIssuedBy(leaf("prod/admin.pem"), former)).isTrue();

    Files.delete(new Authority(home.resolve("prod")).key());
    succeeds("ca switch --accept unknown");
    assertThat(cert("ca retire --accept unknown").err()).contains("rejected: CN=shop.");
    succeeds("create shop --replace");
    succeeds("ca retire --accept unknown");

    assertThat(FolderCas.names(certificates("prod/127.0.0.1/ca.pem"))).containsExactly("CN=ec");
    assertThat(Certificates.isIssuedBy(leaf("prod/127.0.0.1/node.pem"), leaf("prod/ca.pem")))
        .isTrue();
  }

  @Test
  void aCaIsReplacedAfterItsKeyAndOtherKeysAreLost() throws IOException {
    init("prod", "127.0.0.1 --base-port " + unusedPort());
    for (String file : List.of("admin.pem", "ca-key.pem", "127.0.0.1/node.pem")) {
      Files.delete(home.resolve("prod").resolve(file));
    }
    assertThatThrownBy(() -> init("prod", "127.0.0.2 --add"))
        .hasMessageContaining("ca-key.pem is missing");
    assertThat(home.resolve("prod/plan.json")).content().doesNotContain("127.0.0.2");

    succeeds("ca add");
    succeeds("ca switch --accept unknown");
    succeeds("ca retire --accept unknown");

    assertThat(Certificates.isIssuedBy(leaf("prod/admin.pem"), leaf("prod/ca.pem"))).isTrue();
  }

  @Test
  void aCertificateSpansNoMoreDaysThanAppleAccepts() {
    init("prod", "h1");
    succeeds("create web h2");

    for (String file : List.of("prod/h1/node.pem", "prod/web.pem")) {
      Facts facts = Facts.of(leaf(file), Instant.now());
      assertThat(Duration.between(facts.from(), facts.until())).isLessThan(Duration.ofDays(825));
    }
  }

  @Test
  void aCaSignsNoHostThatItsNameConstraintsExclude() throws IOException {
    String limited = companyCa("ec-limited", "ec-sec1");
    assertThatThrownBy(() -> init("prod", "h1.example.com h2.example.org" + limited))
        .hasMessageContaining("name constraints that exclude h2.example.org");
    assertThat(home.resolve("prod")).doesNotExist();

    init("prod", "h1.example.com" + limited);

    assertThatThrownBy(() -> init("prod", "h2 --add")).hasMessageContaining("exclude h2");
    assertThat(cert("renew --bootstrap-name kafka").err()).contains("exclude kafka");
    assertThat(cert("create web web.example.org").err()).contains("exclude web.example.org");
    succeeds("renew");
    succeeds("create shop");
  }

  @Test
  void aRetiredIntermediateCaMustBeRevokedIfItsRootRemains() throws IOException {
    init("prod", "127.0.0.1 --base-port " + unusedPort() + companyCa("rsa", "rsa-pkcs1"));
    String serial = Certificates.serial(leaf("prod/ca.pem"));
    succeeds("ca add" + companyCa("ec", "ec-sec1"));
    succeeds("ca switch --accept unknown");

    assertThat(succeeds("ca retire --accept unknown").err())
        .contains("CN=rsa, including former super users', stay valid")
        .containsPattern("millrace cert revoke " + serial + " --issuer '?CN=root");
  }

  @Test
  void aReissuedCaKeepsItsApplications() throws IOException {
    init("prod", "127.0.0.1 --base-port " + unusedPort() + companyCa("ec", "ec-sec1"));
    succeeds("create shop");
    succeeds("ca add" + companyCa("ec-reissued", "ec-sec1"));
    succeeds("ca switch --accept unknown");

    assertThat(succeeds("ca retire --accept unknown").err()).doesNotContain("cert revoke");
    assertThat(certificates("prod/ca.pem"))
        .isEqualTo(Pem.certificates(COMPANY.resolve("ec-reissued.pem")));
  }

  @Test
  void anExpiredCaIsNamedWithItsRemedy() {
    init("prod", "h1");
    Path expired = COMPANY.resolve("ec-expired.pem");
    new Authority(home.resolve("prod"))
        .install(Signer.read(expired, COMPANY.resolve("ec-sec1.pem")), List.of());

    assertThat(cert("renew").err()).contains("CN=ec is valid only", "millrace cert ca");
    assertThat(succeeds("create shop").err()).contains("expired at", "millrace cert ca add");
  }

  private String companyCa(String name, String key) throws IOException {
    Path chain = Files.writeString(home.resolve("chain.pem"), company("root") + company(name));
    return " --ca " + chain + " --ca-key " + COMPANY.resolve(key + ".pem");
  }

  private static int unusedPort() throws IOException {
    try (var unused = new ServerSocket(0)) {
      return unused.getLocalPort();
    }
  }

  private void init(String directory, String words) {
    var command =
        new ClusterInit(CommandRun.silentConsole(), () -> Profiles.load(home.resolve("profiles")));
    String[] arguments = (words + " --dir " + home.resolve(directory)).split(" ");
    assertThat(CommandLine.populateCommand(command, arguments).call()).isZero();
  }

  private CommandRun cert(String words) {
    return CommandRun.of(("cert " + words + " --dir " + home.resolve("prod")).split(" "));
  }

  private CommandRun succeeds(String words) {
    CommandRun run = cert(words);
    assertThat(run.status()).as(run.err()).isZero();
    return run;
  }

  private static String company(String name) throws IOException {
    return Files.readString(COMPANY.resolve(name + ".pem"));
  }

  private List<X509Certificate> certificates(String file) {
    return Pem.certificates(home.resolve(file));
  }

  private X509Certificate leaf(String file) {
    return certificates(file).getFirst();
  }

  private String principal(String file) {
    return "User:" + leaf(file).getSubjectX500Principal().getName();
  }
}
