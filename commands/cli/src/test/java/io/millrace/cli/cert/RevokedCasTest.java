package io.millrace.cli.cert;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.identity.CertificateId;
import io.millrace.security.certificate.Revocations;
import io.millrace.toolkit.cert.Pem;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RevokedCasTest {
  private final X509Certificate root = read("root");
  private final X509Certificate intermediate = read("ec");

  @Test
  void aRootStaysValid() {
    assertThat(revoking(root, List.of(root)).refusal(List.of(intermediate))).isEmpty();
  }

  @Test
  void anIntermediateStaysValidOnlyWithAnotherTrustedCertificate() {
    assertThat(revoking(intermediate, List.of(root, intermediate)).revokedCas())
        .containsExactly(intermediate);
    assertThat(revoking(intermediate, List.of(intermediate, read("ec-reissued"))).revokedCas())
        .isEmpty();
  }

  private static Revocations revoking(X509Certificate ca, List<X509Certificate> trusted) {
    return Revocations.of(Set.of(CertificateId.of(ca)), Set.of(), trusted);
  }

  private static X509Certificate read(String name) {
    return Pem.certificates(Path.of("src/test/resources/company-ca", name + ".pem")).getFirst();
  }
}
