package io.millrace.cli.init;

import io.millrace.security.certificate.CertificatePaths;
import io.millrace.toolkit.OwnerFile;
import io.millrace.toolkit.cert.Authority;
import io.millrace.toolkit.cert.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Stream;

/// The CAs of a cluster's directory.
///
/// | file | contents |
/// |---|---|
/// | `ca.pem` | all that clients must trust. The first signs, with `ca-key.pem` |
/// | `application-ca.pem` | those of them that belong to other clusters |
/// | `next_ca/`, `previous_ca/` | the other CA during a [CaReplacement]. No host has such a name |
///
/// A host's `ca.pem` has only the cluster's own CAs, because they can make super users.
final class FolderCas {
  static final String APPLICATION_FILE = "application-ca.pem";

  private final Authority current;
  private final Authority next;
  private final Authority previous;
  private final Path applicationFile;

  FolderCas(Path directory) {
    current = new Authority(directory);
    next = new Authority(directory.resolve("next_ca"));
    previous = new Authority(directory.resolve("previous_ca"));
    applicationFile = directory.resolve(APPLICATION_FILE);
  }

  Authority current() {
    return current;
  }

  Authority next() {
    return next;
  }

  Authority previous() {
    return previous;
  }

  /// The CA that signs, with its issuers. This needs no key.
  List<X509Certificate> chain() {
    List<X509Certificate> all = Pem.certificates(current.certificate());
    return CertificatePaths.among(without(all, ofApplications())).of(all.getFirst());
  }

  /// The cluster's own CAs.
  List<X509Certificate> own() {
    return without(Pem.certificates(current.certificate()), ofApplications());
  }

  boolean hasApplicationFile() {
    return Files.exists(applicationFile);
  }

  List<X509Certificate> ofApplications() {
    return read(applicationFile);
  }

  /// The certificates that are neither the current, the next nor the previous CA's.
  List<X509Certificate> foreign(List<X509Certificate> certificates) {
    return without(
        certificates,
        concat(chain(), concat(read(next.certificate()), read(previous.certificate()))));
  }

  /// In this order, an interruption never makes another cluster's CA one of [#own].
  void store(List<X509Certificate> own, List<X509Certificate> applications) throws IOException {
    if (!applications.isEmpty()) {
      OwnerFile.write(applicationFile, Pem.text(concat(ofApplications(), applications)));
    }
    current.trust(concat(own, applications));
    if (hasApplicationFile()) {
      OwnerFile.write(applicationFile, Pem.text(applications));
    }
  }

  /// Empty for a missing or empty file.
  static List<X509Certificate> read(Path file) {
    return file.toFile().length() == 0 ? List.of() : Pem.certificates(file);
  }

  static List<X509Certificate> concat(List<X509Certificate> first, List<X509Certificate> second) {
    return Stream.concat(first.stream(), second.stream()).distinct().toList();
  }

  static List<X509Certificate> without(List<X509Certificate> all, List<X509Certificate> some) {
    return all.stream().filter(it -> !some.contains(it)).toList();
  }

  static List<String> names(List<X509Certificate> certificates) {
    return certificates.stream().map(it -> it.getSubjectX500Principal().getName()).toList();
  }
}
