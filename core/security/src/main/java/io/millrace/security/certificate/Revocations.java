package io.millrace.security.certificate;

import io.millrace.metadata.identity.CertificateId;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// The certificates that a node refuses. Immutable.
///
/// @param ofCluster revoked by a command
/// @param ofCrl listed in the node's CRL file
/// @param trusted the certificates in the node's trust stores
/// @param revokedCas the intermediate CAs among those that are revoked. A peer need not send such a
///   CA, so the certificates that it has issued count as revoked.
public record Revocations(
    Set<CertificateId> ofCluster,
    Set<CertificateId> ofCrl,
    List<X509Certificate> trusted,
    List<X509Certificate> revokedCas)
    implements Predicate<SSLSession> {
  public static final Revocations NONE = new Revocations(Set.of(), Set.of(), List.of(), List.of());

  /// A root cannot be revoked, and a CA stays valid if it has another trusted certificate.
  public static Revocations of(
      Set<CertificateId> ofCluster, Set<CertificateId> ofCrl, List<X509Certificate> trusted) {
    var listed = new Revocations(ofCluster, ofCrl, trusted, List.of());
    return new Revocations(
        ofCluster,
        ofCrl,
        trusted,
        trusted.stream()
            .filter(ca -> listed.contains(CertificateId.of(ca)) && !Certificates.isSelfSigned(ca))
            .filter(ca ->
                trusted.stream()
                    .filter(it -> Certificates.isSameCa(it, ca))
                    .allMatch(it -> listed.contains(CertificateId.of(it))))
            .toList());
  }

  public boolean contains(CertificateId id) {
    return ofCluster.contains(id) || ofCrl.contains(id);
  }

  /// A sentence about the first revoked certificate in the chain or among its issuers.
  public Optional<String> refusal(List<X509Certificate> chain) {
    return Stream.concat(
            chain.stream().filter(certificate -> contains(CertificateId.of(certificate))),
            revokedCas.stream()
                .filter(ca -> chain.stream().anyMatch(it -> Certificates.isIssuedBy(it, ca))))
        .findFirst()
        .map(certificate -> Certificates.describe(certificate) + " is revoked");
  }

  /// The same for the peer of a connection.
  public Optional<String> refusal(@Nullable SSLSession session) {
    return ofCluster.isEmpty() && ofCrl.isEmpty()
        ? Optional.empty()
        : refusal(Certificates.ofPeer(session));
  }

  @Override
  public boolean test(SSLSession session) {
    return refusal(session).isPresent();
  }
}
