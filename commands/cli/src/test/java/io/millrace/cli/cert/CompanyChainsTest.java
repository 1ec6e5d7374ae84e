package io.millrace.cli.cert;

import static io.millrace.cli.cert.CompanyCa.CA;
import static io.millrace.cli.cert.CompanyCa.SERVER;
import static io.millrace.cli.cert.CompanyCa.YEAR;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.security.PemKeyStore;
import io.millrace.security.certificate.CertificatePaths;
import io.millrace.security.certificate.Certificates;
import io.millrace.toolkit.cert.Pem;
import io.millrace.toolkit.cert.Signer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Compares [CertificatePaths] with `openssl verify`, on chains that OpenSSL has issued.
class CompanyChainsTest {
  private static final Duration EXPIRED = Duration.ofDays(-1);

  private static final List<String> RESTRICTIONS =
      List.of(
          "basicConstraints=critical,CA:true,pathlen:0",
          "basicConstraints=critical,CA:true,pathlen:1",
          "basicConstraints=critical,CA:true\nkeyUsage=cRLSign",
          "basicConstraints=CA:false",
          CA + "\nextendedKeyUsage=clientAuth",
          CA + "\nextendedKeyUsage=clientAuth,serverAuth",
          CA + "\nnameConstraints=critical,permitted;DNS:example.com",
          CA + "\nnameConstraints=critical,permitted;DNS:.example.com",
          CA + "\nnameConstraints=critical,excluded;DNS:example.org",
          CA + "\nnameConstraints=critical,permitted;IP:10.0.0.0/255.0.0.0",
          CA + "\nnameConstraints=critical,excluded;IP:127.0.0.0/255.0.0.0,excluded;IP:::/::",
          CA
              + "\nnameConstraints=critical,permitted;dirName:n\nauthorityKeyIdentifier=keyid\n[n]\nO=Example\n[rest]",
          CA
              + "\nnameConstraints=critical,permitted;dirName:n\nauthorityKeyIdentifier=keyid\n[n]\nO=Other\n[rest]");

  private static final List<String> HOSTS =
      List.of(
          "DNS:h1.example.com",
          "DNS:*.example.com",
          "DNS:h1.example.com,DNS:h1.example.org",
          "IP:127.0.0.1",
          "IP:10.1.2.3,DNS:h1.example.com");

  private CompanyCa company;

  @BeforeEach
  void create(@TempDir Path directory) {
    company = new CompanyCa(directory);
  }

  static IntStream seeds() {
    return IntStream.range(0, 6 * RESTRICTIONS.size());
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void aGeneratedChainIsValidExactlyIfOpensslAcceptsIt(int seed) {
    var random = new Random(seed * 7_919L);
    int cas = 1 + random.nextInt(3);
    int restricted = random.nextInt(cas);
    List<String> names = new ArrayList<>();
    for (int i = 0; i < cas; i++) {
      company.issue(
          "ca" + i,
          "ca" + Math.max(0, i - 1),
          random.nextInt(12) == 0 ? EXPIRED : YEAR,
          i == restricted ? RESTRICTIONS.get(seed % RESTRICTIONS.size()) : CA);
      names.add("ca" + i);
    }
    String hosts = HOSTS.get(random.nextInt(HOSTS.size()));
    X509Certificate node = company.issue("node", names.getLast(), YEAR, "subjectAltName=" + hosts);
    Collections.shuffle(names, random);
    String issuers = String.join(" ", names);

    List<X509Certificate> path = CertificatePaths.among(company.certificates(issuers)).of(node);

    assertThat(path).hasSize(cas + 1);
    assertThat(CertificatePaths.problem(path).isEmpty())
        .as("%s", CertificatePaths.problem(path))
        .isEqualTo(
            company.verifies(
                company.bundle("root", "ca0"), company.bundle("sent", "node " + issuers)));
  }

  private List<String> issueCopies() {
    company.issue("former", "former", YEAR.multipliedBy(4), CA);
    company.issue("root", "root", YEAR.multipliedBy(9), CA);
    company.issue("root-old", "root-old", EXPIRED, CA);
    company.issue("root-cross", "former", YEAR.multipliedBy(4), CA);
    company.issue("root-lapsed", "former", EXPIRED, CA);
    company.issue("issuing", "root", YEAR.multipliedBy(5), CA);
    company.issue("issuing-old", "root", EXPIRED, CA);
    company.issue("issuing-short", "root", YEAR, CA);
    company.issue("node", "issuing", YEAR.multipliedBy(2), SERVER);
    return new ArrayList<>(
        List.of(
            "former root root-old root-cross root-lapsed issuing issuing-old issuing-short node"
                .split(" ")));
  }

  @Test
  void noResultDependsOnTheOrderOfRenewedExpiredAndCrossSignedCopies() throws Exception {
    List<String> names = issueCopies();
    var random = new Random(1);
    for (int i = 0; i < 30; i++) {
      Collections.shuffle(names, random);
      Path bundle = company.bundle("bundle", "node.key " + String.join(" ", names));
      String text = Files.readString(bundle);
      Path sent = company.write("sent", new PemKeyStore(text, text).normalized().chain());

      assertThat(Pem.leaf(bundle)).isEqualTo(company.certificate("node"));
      assertThat(Signer.read(bundle, company.directory().resolve("issuing.key")).chain())
          .isEqualTo(company.certificates("issuing root"));
      assertThat(Signer.read(bundle, company.directory().resolve("root.key")).chain())
          .isEqualTo(company.certificates("root"));
      assertThat(Pem.certificates(sent).subList(0, 3))
          .isEqualTo(company.certificates("node issuing root"));
      assertThat(company.verifies(company.bundle("trusted", "root"), sent)).isTrue();
    }
  }

  @Test
  void aPathEndsWithWhatIsValidAndTrusted() {
    issueCopies();
    X509Certificate node = company.certificate("node");
    List<X509Certificate> sent = company.certificates("issuing root-old root-cross former");

    assertThat(CertificatePaths.among(sent).of(node))
        .isEqualTo(company.certificates("node issuing root-cross former"));
    assertThat(new CertificatePaths(company.certificates("root"), sent).of(node))
        .isEqualTo(company.certificates("node issuing root"));
    assertThat(CertificatePaths.among(company.certificates("issuing-old issuing")).of(node))
        .isEqualTo(company.certificates("node issuing"));
    assertThat(CertificatePaths.among(company.certificates("root issuing-old")).of(node))
        .isEqualTo(company.certificates("node issuing-old root"));
  }

  @Test
  void aFileWithTwoLeavesIsAboutNeither() {
    company.issue("root", "root", YEAR, CA);
    company.issue("shop", "root", YEAR);
    company.issue("billing", "root", YEAR);

    assertThatThrownBy(() -> Pem.leaf(company.bundle("both", "shop billing root")))
        .hasMessageContaining("several certificates");
  }

  @Test
  void anAddressAsADnsNameIsValidForNoAddress() {
    X509Certificate wrong = company.issue("node", "node", YEAR, "subjectAltName=DNS:127.0.0.1");

    assertThat(CertificatePaths.problem(List.of(wrong))).isEmpty();
    assertThat(Certificates.isValidFor(wrong, "127.0.0.1")).isFalse();
    assertThat(Certificates.describeHosts(wrong))
        .containsExactly("DNS:127.0.0.1 (not IP:127.0.0.1)");
  }
}
