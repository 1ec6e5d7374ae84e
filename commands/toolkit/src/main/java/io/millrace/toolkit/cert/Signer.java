package io.millrace.toolkit.cert;

import static io.millrace.security.certificate.Certificates.isIssuedBy;

import io.millrace.toolkit.CommandFailure;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The key of a CA.
///
/// @param chain the key's certificate, followed by its known issuers
public record Signer(PrivateKey key, List<X509Certificate> chain) {
  private static final int KEY_CERT_SIGN = 5;

  /// @param certificates a PEM file in any order, which may have unrelated certificates too
  /// @throws CommandFailure if none of them belongs to the key
  public static Signer read(Path certificates, Path keyFile) {
    List<X509Certificate> all = Pem.certificates(certificates);
    for (X509Certificate certificate : all) {
      if (Pem.key(keyFile, certificate) instanceof PrivateKey key) {
        return new Signer(key, chain(certificate, all));
      }
    }
    throw CommandFailure.failed(
        "the key in " + keyFile + " does not match a certificate in " + certificates, "");
  }

  /// A certificate, followed by its issuers among `all`.
  public static List<X509Certificate> chain(X509Certificate first, List<X509Certificate> all) {
    List<X509Certificate> chain = new ArrayList<>();
    Optional<X509Certificate> next = Optional.of(first);
    while (next.isPresent()) {
      X509Certificate last = next.get();
      chain.add(last);
      next =
          all.stream()
              .filter(it -> !isIssuedBy(last, last) && !chain.contains(it) && isIssuedBy(last, it))
              .findFirst();
    }
    return chain;
  }

  /// Whether the chain ends with a root CA. OpenSSL's clients trust no other.
  public boolean hasRoot() {
    return isIssuedBy(chain.getLast(), chain.getLast());
  }

  /// @throws CommandFailure unless this is a CA that can issue certificates today
  public static void requireCa(X509Certificate certificate) {
    String name = certificate.getSubjectX500Principal().getName();
    boolean[] usage = certificate.getKeyUsage();
    if (certificate.getBasicConstraints() < 0 || (usage != null && !usage[KEY_CERT_SIGN])) {
      throw CommandFailure.usage(
          name + " is not a CA", "a CA has basicConstraints=CA:true and keyUsage=keyCertSign");
    }
    try {
      certificate.checkValidity();
    } catch (CertificateException _) {
      throw CommandFailure.usage(
          "the CA %s is valid only from %s to %s"
              .formatted(
                  name,
                  certificate.getNotBefore().toInstant(),
                  certificate.getNotAfter().toInstant()),
          "use a current CA; millrace cert ca --help shows how to replace a cluster's");
    }
  }

  @Override
  public String toString() {
    return chain.getFirst().getSubjectX500Principal().getName();
  }
}
