package io.millrace.toolkit.cert;

import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.OwnerFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// The certificates that the CA of a directory has issued.
///
/// Each is copied, without its key, to `issued/SERIAL.crt`, so it can be listed and revoked after
/// its file was replaced or deleted. Release 0.7 kept no copies, so the PEM files in the directory
/// and in its hosts' folders count too.
public final class IssuedCertificates {

  /// @param files the PEM files that hold the certificate now; empty if only its copy is left
  public record Entry(X509Certificate certificate, List<Path> files) {}

  private final Path directory;
  private final Path copies;

  /// @param directory of the CA
  public IssuedCertificates(Path directory) {
    this.directory = directory;
    this.copies = directory.resolve("issued");
  }

  /// Keeps a copy of a certificate. Idempotent.
  public void record(X509Certificate certificate) throws IOException {
    OwnerFile.createDirectories(copies);
    OwnerFile.write(copies.resolve(Facts.serial(certificate) + ".crt"), Pem.text(certificate));
  }

  /// Keeps a copy of the certificate in a file that is about to be overwritten, if there is one.
  public void recordBeforeReplacing(Path file) throws IOException {
    if (leaf(file).orElse(null) instanceof X509Certificate replaced) {
      record(replaced);
    }
  }

  /// Notes that a cluster has revoked the certificate, which shows if a restore undoes that.
  public void markRevoked(X509Certificate certificate) throws IOException {
    record(certificate);
    OwnerFile.write(revocationMark(certificate), "");
  }

  public boolean isMarkedRevoked(X509Certificate certificate) {
    return Files.exists(revocationMark(certificate));
  }

  private Path revocationMark(X509Certificate certificate) {
    return copies.resolve(Facts.serial(certificate) + ".revoked");
  }

  /// All known certificates except those of CAs, by subject and then by expiry.
  public List<Entry> all() {
    Map<X509Certificate, List<Path>> found = new LinkedHashMap<>();
    try (Stream<Path> walk = Files.walk(directory, 2, FileVisitOption.FOLLOW_LINKS)) {
      for (Path file : walk.sorted().toList()) {
        boolean copy = file.startsWith(copies) && file.toString().endsWith(".crt");
        if (copy || file.toString().endsWith(".pem")) {
          leaf(file)
              .map(certificate -> found.computeIfAbsent(certificate, _ -> new ArrayList<>()))
              .filter(_ -> !copy)
              .ifPresent(files -> files.add(file));
        }
      }
    } catch (IOException | UncheckedIOException e) {
      throw new CommandFailure(
          ExitCode.FAILED, "cannot read " + directory + ": " + e, "name the CA's with --dir", e);
    }
    return found.entrySet().stream()
        .map(it -> new Entry(it.getKey(), List.copyOf(it.getValue())))
        .sorted(
            Comparator.comparing((Entry it) -> it.certificate().getSubjectX500Principal().getName())
                .thenComparing(it -> it.certificate().getNotAfter()))
        .toList();
  }

  /// Empty for a missing file, a bare key, the certificate of a CA, or several unrelated ones.
  public static Optional<X509Certificate> leaf(Path file) {
    try {
      return Optional.of(Pem.leaf(file))
          .filter(certificate -> certificate.getBasicConstraints() < 0);
    } catch (CommandFailure _) {
      return Optional.empty();
    }
  }
}
