package io.millrace.security.certificate;

import io.millrace.metadata.identity.CertificateId;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// The certificates that a node refuses. Immutable.
///
/// @param ofCluster revoked by a command
/// @param ofCrl listed in the node's CRL file
public record Revocations(Set<CertificateId> ofCluster, Set<CertificateId> ofCrl)
    implements Predicate<SSLSession> {
  public static final Revocations NONE = new Revocations(Set.of(), Set.of());

  public boolean contains(CertificateId id) {
    return ofCluster.contains(id) || ofCrl.contains(id);
  }

  /// A sentence about the first revoked certificate in the chain, if there is one.
  public Optional<String> refusal(List<X509Certificate> chain) {
    return chain.stream()
        .filter(certificate -> contains(CertificateId.of(certificate)))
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
