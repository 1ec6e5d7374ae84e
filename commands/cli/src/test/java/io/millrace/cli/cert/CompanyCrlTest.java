package io.millrace.cli.cert;

import static io.millrace.cli.cert.CompanyCa.CA;
import static io.millrace.cli.cert.CompanyCa.YEAR;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.identity.CertificateId;
import io.millrace.runtime.real.file.NioDisk;
import io.millrace.security.certificate.CrlFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Reads complete and delta CRLs that OpenSSL has issued.
class CompanyCrlTest {
  private static final int LIMIT_BYTES = 4_096;
  private static final String DELTA_OF = "2.5.29.27=critical,ASN1:INTEGER:";

  private CompanyCa company;
  private CrlFile file;
  private String complete;
  private int writes;

  @BeforeEach
  void issue(@TempDir Path directory) {
    company = new CompanyCa(directory);
    company.issue("root", "root", YEAR, CA);
    Stream.of("lost", "held", "late").forEach(it -> company.issue(it, "root", YEAR));
    complete = company.crl("root", 10, "", "lost:superseded", "held:certificateHold");
    file = new CrlFile(new NioDisk(), directory.resolve("lists"), 64L * LIMIT_BYTES);
  }

  /// The names of the revoked certificates.
  private List<String> read(String lists) throws IOException {
    Files.setLastModifiedTime(
        company.write("lists", lists), FileTime.fromMillis(++writes * 1_000L));
    file.reload(company.certificates("root"));
    return Stream.of("lost", "held", "late")
        .filter(it -> file.revoked().contains(CertificateId.of(company.certificate(it))))
        .toList();
  }

  private String problem() {
    return file.problem(System.currentTimeMillis()).orElse("");
  }

  @Test
  void theLatestDeltaChangesItsCompleteListInAnyOrder() throws IOException {
    String earlier = company.crl("root", 11, DELTA_OF + 9, "late:certificateHold");
    String delta = company.crl("root", 12, DELTA_OF + 10, "held:removeFromCRL", "late:superseded");

    assertThat(read(complete + earlier)).containsExactly("lost", "held", "late");
    assertThat(read(complete + earlier + delta)).containsExactly("lost", "late");
    assertThat(read(delta + earlier + complete)).containsExactly("lost", "late");
    assertThat(problem()).isEmpty();
  }

  @Test
  void aLaterCompleteListSupersedesListsAndDeltas() throws IOException {
    String delta = company.crl("root", 11, DELTA_OF + 10, "late:removeFromCRL");
    String later = company.crl("root", 12, "", "late:superseded");

    assertThat(read(later + complete + delta)).containsExactly("late");
    assertThat(problem()).isEmpty();
  }

  @Test
  void aDeltaWithoutItsCompleteListIsReportedAndReleasesNothing() throws IOException {
    String delta = company.crl("root", 21, DELTA_OF + 20, "held:removeFromCRL", "late:superseded");
    read(complete);

    for (String lists : List.of(delta, complete + delta)) {
      assertThat(read(lists)).containsExactly("lost", "held", "late");
      assertThat(problem()).contains("is incomplete", "needs the complete CRL number 20");
    }
    assertThat(read(complete)).containsExactly("lost", "held");
    assertThat(problem()).isEmpty();
  }

  @Test
  void listsOfDifferentScopesAllCount() throws IOException {
    String ofUsers = "issuingDistributionPoint=critical,onlyuser:TRUE";

    assertThat(read(complete + company.crl("root", 11, ofUsers, "late:superseded")))
        .containsExactly("lost", "held", "late");
    assertThat(problem()).isEmpty();
  }

  @Test
  void anUnknownCriticalExtensionIsReportedAndReleasesNothing() throws IOException {
    read(complete);

    assertThat(read(company.crl("root", 11, "1.2.3.4=critical,ASN1:NULL"))).hasSize(2);
    assertThat(problem()).contains("unknown critical extensions [1.2.3.4]");
  }

  @Test
  void aFileAboveTheLimitIsNotReadAndTheFormerEntriesStay() throws IOException {
    read(complete);

    assertThat(read(company.crl("root", 11, "").repeat(20))).containsExactly("lost", "held");
    assertThat(problem()).contains("the limit is " + LIMIT_BYTES, "-Xmx");
  }
}
