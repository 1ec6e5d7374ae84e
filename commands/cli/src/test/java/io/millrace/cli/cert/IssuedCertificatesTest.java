package io.millrace.cli.cert;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.millrace.toolkit.cert.Authority;
import io.millrace.toolkit.cert.IssuedCertificates;
import io.millrace.toolkit.cert.IssuedCertificates.Entry;
import io.millrace.toolkit.cert.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IssuedCertificatesTest {
  @TempDir Path directory;

  @Test
  void aReplacedCertificateStaysKnownEvenIfItWasIssuedWithoutACopy() throws IOException {
    var authority = new Authority(directory);
    authority.create("CA");
    Path file = authority.issue("billing", List.of(), 10);
    X509Certificate old = Pem.certificates(file).getFirst();
    Utils.delete(directory.resolve("issued").toFile());
    var issued = new IssuedCertificates(directory);
    assertThat(issued.all()).containsExactly(new Entry(old, List.of(file)));

    authority.issue("billing", List.of(), 20);

    assertThat(issued.all())
        .extracting(Entry::certificate, Entry::files)
        .containsExactly(
            tuple(old, List.of()), tuple(Pem.certificates(file).getFirst(), List.of(file)));
    try (var copies = Files.list(directory.resolve("issued"))) {
      assertThat(copies).hasSize(2).noneMatch(Pem::hasKey);
    }
  }

  @Test
  void theDirectoryMayBeASymbolicLink() throws IOException {
    var authority = new Authority(directory.resolve("real"));
    authority.create("CA");
    authority.issue("billing", List.of(), 10);
    Path link = Files.createSymbolicLink(directory.resolve("prod"), authority.directory());

    assertThat(new IssuedCertificates(link).all())
        .flatExtracting(Entry::files)
        .containsExactly(link.resolve("billing.pem"));
  }
}
