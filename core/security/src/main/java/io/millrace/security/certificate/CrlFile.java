package io.millrace.security.certificate;

import io.millrace.metadata.identity.CertificateId;
import io.millrace.runtime.Disk;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CRLException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/// A file with certificate revocation lists, in PEM or DER. A fault never blocks traffic: the last
/// readable content stays in effect, and so does an outdated list. An incomplete file only adds to
/// that content. Thread-safe.
public final class CrlFile {
  public static final String SETTING = "ssl.crl.location";

  /// The JDK parses a list at once, into up to 25 times its size.
  private static final int HEAP_SHARE = 64;

  private record Version(long modifiedMs, long bytes, List<X509Certificate> authorities) {}

  private final Disk disk;
  private final Path file;
  private final long maxBytes;
  private volatile CrlContent content = CrlContent.EMPTY;
  private volatile @Nullable String failure;
  private @Nullable Version parsed;

  public CrlFile(Disk disk, Path file, long heapBytes) {
    this.disk = disk;
    this.file = file;
    this.maxBytes = heapBytes / HEAP_SHARE;
  }

  /// Reads the file if it or the authorities have changed. Blocks.
  ///
  /// @param authorities a list that names one of them as its issuer must have its signature
  public synchronized void reload(List<X509Certificate> authorities) {
    try {
      var version = new Version(disk.lastModifiedMs(file), disk.size(file), authorities);
      if (version.bytes > maxBytes) {
        throw new IOException(
            "it has %s bytes, and the limit is %s, 1/%s of the heap. Raise -Xmx, or use a shorter list"
                .formatted(version.bytes, maxBytes, HEAP_SHARE));
      }
      if (!version.equals(parsed)) {
        parsed = version;
        CrlContent next = CrlContent.of(parse(disk.read(file), authorities));
        content =
            next.gap() == null
                ? next
                : next.and(new CrlContent(content.revoked(), Long.MAX_VALUE, null));
        failure = null;
      }
    } catch (IOException e) {
      parsed = null;
      failure = e instanceof NoSuchFileException ? "it does not exist" : e.getMessage();
    } catch (GeneralSecurityException e) {
      failure = e.getMessage();
    }
  }

  private static List<X509CRL> parse(byte[] bytes, List<X509Certificate> authorities)
      throws GeneralSecurityException {
    List<X509CRL> lists =
        CertificateFactory.getInstance("X.509")
            .generateCRLs(new ByteArrayInputStream(bytes))
            .stream()
            .map(X509CRL.class::cast)
            .toList();
    if (lists.isEmpty()) {
      throw new CRLException("it contains no CRL");
    }
    for (X509CRL list : lists) {
      X500Principal issuer = list.getIssuerX500Principal();
      var named =
          authorities.stream().filter(it -> it.getSubjectX500Principal().equals(issuer)).toList();
      if (!named.isEmpty() && named.stream().noneMatch(it -> isSignedBy(list, it))) {
        throw new CRLException("it is not signed by the trusted CA " + issuer.getName());
      }
    }
    return lists;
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
    return content.revoked();
  }

  /// Why the file may lack revocations.
  public Optional<String> problem(long nowMs) {
    long dueMs = content.nextUpdateMs();
    if (failure instanceof String reason) {
      return Optional.of("the CRL file " + file + " cannot be read: " + reason);
    }
    if (content.gap() instanceof String gap) {
      return Optional.of("the CRL file " + file + " is incomplete: " + gap);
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
