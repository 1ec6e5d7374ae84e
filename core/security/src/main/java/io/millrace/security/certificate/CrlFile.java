package io.millrace.security.certificate;

import io.millrace.metadata.identity.CertificateId;
import io.millrace.runtime.Disk;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CRLException;
import java.security.cert.CRLReason;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509CRLEntry;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/// A file with certificate revocation lists, in PEM or DER. A fault never blocks traffic: the last
/// readable content stays in effect, and so does an outdated list. Thread-safe.
public final class CrlFile {
  public static final String SETTING = "ssl.crl.location";

  private record Content(Set<CertificateId> revoked, long nextUpdateMs) {}

  private final Disk disk;
  private final Path file;
  private volatile Content content = new Content(Set.of(), Long.MAX_VALUE);
  private volatile @Nullable String failure;
  private List<Long> lastStamp = List.of();

  public CrlFile(Disk disk, Path file) {
    this.disk = disk;
    this.file = file;
  }

  /// Reads the file if it has changed, or could not be used before. Blocks.
  ///
  /// @param authorities a list that names one of them as its issuer must have its signature
  public synchronized void reload(List<X509Certificate> authorities) {
    try {
      List<Long> stamp = List.of(disk.lastModifiedMs(file), disk.size(file));
      if (!stamp.equals(lastStamp)) {
        content = parse(disk.read(file), authorities);
        lastStamp = stamp;
      }
      failure = null;
    } catch (IOException | GeneralSecurityException e) {
      failure = e instanceof NoSuchFileException ? "it does not exist" : e.getMessage();
    }
  }

  private static Content parse(byte[] bytes, List<X509Certificate> authorities)
      throws GeneralSecurityException {
    var lists =
        CertificateFactory.getInstance("X.509").generateCRLs(new ByteArrayInputStream(bytes));
    if (lists.isEmpty()) {
      throw new CRLException("it contains no CRL");
    }
    Set<CertificateId> revoked = new HashSet<>();
    long nextUpdateMs = Long.MAX_VALUE;
    for (X509CRL list : lists.stream().map(X509CRL.class::cast).toList()) {
      X500Principal issuer = list.getIssuerX500Principal();
      var named =
          authorities.stream().filter(it -> it.getSubjectX500Principal().equals(issuer)).toList();
      if (!named.isEmpty() && named.stream().noneMatch(it -> isSignedBy(list, it))) {
        throw new CRLException("it is not signed by the trusted CA " + issuer.getName());
      }
      if (list.getNextUpdate() != null) {
        nextUpdateMs = Math.min(nextUpdateMs, list.getNextUpdate().toInstant().toEpochMilli());
      }
      for (X509CRLEntry entry :
          Objects.requireNonNullElse(list.getRevokedCertificates(), Set.<X509CRLEntry>of())) {
        if (entry.getRevocationReason() != CRLReason.REMOVE_FROM_CRL) {
          revoked.add(
              CertificateId.of(
                  entry.getSerialNumber(),
                  Objects.requireNonNullElse(entry.getCertificateIssuer(), issuer)));
        }
      }
    }
    return new Content(revoked, nextUpdateMs);
  }

  private static boolean isSignedBy(X509CRL list, X509Certificate authority) {
    try {
      list.verify(authority.getPublicKey());
      return true;
    } catch (GeneralSecurityException _) {
      return false;
    }
  }

  public Set<CertificateId> revoked() {
    return content.revoked;
  }

  /// Why the file may lack revocations.
  public Optional<String> problem(long nowMs) {
    long dueMs = content.nextUpdateMs;
    if (failure instanceof String reason) {
      return Optional.of("the CRL file " + file + " cannot be read: " + reason);
    }
    return nowMs > dueMs
        ? Optional.of(
            "the CRL file "
                + file
                + " is outdated: its next update was due at "
                + Instant.ofEpochMilli(dueMs))
        : Optional.empty();
  }
}
