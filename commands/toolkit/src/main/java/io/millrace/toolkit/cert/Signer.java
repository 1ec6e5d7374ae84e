package io.millrace.toolkit.cert;

import io.millrace.security.certificate.CertificatePaths;
import io.millrace.security.certificate.Certificates;
import io.millrace.toolkit.CommandFailure;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.function.UnaryOperator;
import javax.security.auth.x500.X500Principal;

/// The key of a CA.
///
/// @param chain the key's certificate, followed by its known issuers
public record Signer(PrivateKey key, List<X509Certificate> chain) {

  /// With the best path of any certificate for the key.
  ///
  /// @param certificates a PEM file in any order, which may have unrelated certificates too
  /// @throws CommandFailure if none of them belongs to the key
  public static Signer read(Path certificates, Path keyFile) {
    return read(certificates, keyFile, ofKey -> ofKey);
  }

  /// @param choice among the key's certificates, which are in the order of the file
  static Signer read(Path certificates, Path keyFile, UnaryOperator<List<X509Certificate>> choice) {
    List<X509Certificate> all = Pem.certificates(certificates);
    for (X509Certificate certificate : all) {
      if (Pem.key(keyFile, certificate) instanceof PrivateKey key) {
        List<X509Certificate> ofKey =
            all.stream()
                .filter(it -> it.getPublicKey().equals(certificate.getPublicKey()))
                .toList();
        return new Signer(key, CertificatePaths.among(all).ofAny(choice.apply(ofKey)));
      }
    }
    throw CommandFailure.failed(
        "the key in " + keyFile + " does not match a certificate in " + certificates, "");
  }

  /// @param chain of the CA that would sign
  /// @throws CommandFailure if clients would refuse a server's certificate with these names
  public static void requirePermitted(
      List<X509Certificate> chain, String commonName, Collection<String> hosts) {
    if (CertificatePaths.problem(chain, new X500Principal("CN=" + commonName), hosts).orElse(null)
        instanceof String problem) {
      throw CommandFailure.usage(
          "clients would refuse the certificate: " + problem,
          "use other host names, or another CA; millrace cert ca --help shows how to replace a cluster's");
    }
  }

  /// Whether the chain ends with a root CA. OpenSSL's clients trust no other.
  public boolean hasRoot() {
    return Certificates.isSelfSigned(chain.getLast());
  }

  /// @throws CommandFailure unless this is a CA that can issue certificates today
  public static void requireCa(X509Certificate certificate) {
    String name = certificate.getSubjectX500Principal().getName();
    if (!Certificates.maySign(certificate)) {
      throw CommandFailure.usage(
          name + " is not a CA", "a CA has basicConstraints=CA:true and keyUsage=keyCertSign");
    }
    if (!Certificates.isCurrent(certificate)) {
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
