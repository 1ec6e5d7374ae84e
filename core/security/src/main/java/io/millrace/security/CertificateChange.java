package io.millrace.security;

import io.millrace.runtime.TlsSettings;
import io.millrace.security.certificate.Certificates;
import io.millrace.security.certificate.Revocations;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;

/// Judges new certificates by those in use, before they count.
///
/// Names stay unless the settings let them change, as in Kafka. Other nodes must go on trusting
/// this one, and it them: each of them has its own certificates changed at another moment. Kafka
/// tries a handshake between the old and the new for that, which an expired certificate cannot
/// pass; here an expired or revoked one can be replaced, and so can one that belongs to another
/// host.
///
/// @param configs with `ssl.allow.dn.changes` and `ssl.allow.san.changes`
/// @param advertisedHost empty if it is unknown
record CertificateChange(
    TlsStores before,
    TlsStores after,
    Map<String, ?> configs,
    String advertisedHost,
    Revocations revocations) {

  /// The extended key usages serverAuth and anyExtendedKeyUsage.
  private static final List<String> SERVER_USAGES = List.of("1.3.6.1.5.5.7.3.1", "2.5.29.37.0");

  /// @param ofNodes whether other nodes use the listener
  /// @throws ConfigException where the new ones must not be used
  void check(boolean ofNodes) {
    List<X509Certificate> old = before.chain();
    List<X509Certificate> next = after.chain();
    if (old.isEmpty() != next.isEmpty()) {
      throw new ConfigException("a certificate can neither be added nor removed without a restart");
    }
    if (next.isEmpty()) {
      return;
    }
    if (revocations.refusal(next).orElse(null) instanceof String revoked && !next.equals(old)) {
      throw new ConfigException(revoked);
    }
    checkNames(old.getFirst(), next.getFirst());
    TlsTrials.requireUsable(after);
    boolean serves = permitsServers(next.getFirst());
    if (!serves && permitsServers(old.getFirst())) {
      throw new ConfigException("the new certificate lacks the extended key usage serverAuth");
    }
    if (ofNodes && serves) {
      TlsTrials.requireConnection(
          after.settings(),
          after.settings(),
          "Other nodes would not trust the new certificate, because the new trust store does not");
    }
  }

  /// Assumes that the other nodes have files like those in use.
  ///
  /// @throws ConfigException if they and this node could then not connect
  void checkOtherNodes(boolean ofNodes) {
    if (!ofNodes || after.chain().isEmpty() || !permitsServers(after.chain().getFirst())) {
      return;
    }
    TlsSettings old = before.settings();
    TlsSettings next = after.settings();
    TlsTrials.requireConnection(
        old,
        next.withoutClientAuth(next.name()),
        "Other nodes would not trust the new certificate");
    if (before.chain().stream().allMatch(Certificates::isCurrent)
        && revocations.refusal(before.chain()).isEmpty()) {
      TlsTrials.requireConnection(
          next, old, "The certificates of other nodes would not be trusted");
    }
  }

  /// Whether a connection with the new files shows that the other node has the new CA: it verifies
  /// the new certificate, or its own cannot be of the former CA.
  boolean suitsTrial() {
    return after.settings().clientCertificate() == TlsSettings.ClientCertificate.REQUIRED
        || !after.trusts(before.chain());
  }

  private static boolean permitsServers(X509Certificate certificate) {
    try {
      List<String> usages = certificate.getExtendedKeyUsage();
      return usages == null || !Collections.disjoint(usages, SERVER_USAGES);
    } catch (CertificateParsingException e) {
      throw new ConfigException("the extended key usage cannot be read: " + e.getMessage());
    }
  }

  private void checkNames(X509Certificate old, X509Certificate next) {
    if (isOff(BrokerSecurityConfigs.SSL_ALLOW_DN_CHANGES_CONFIG)
        && !old.getSubjectX500Principal().equals(next.getSubjectX500Principal())) {
      throw new ConfigException(
          "the new certificate has the subject "
              + next.getSubjectX500Principal()
              + " instead of "
              + old.getSubjectX500Principal()
              + "; set "
              + BrokerSecurityConfigs.SSL_ALLOW_DN_CHANGES_CONFIG
              + "=true to allow that");
    }
    Set<List<?>> missing = new HashSet<>(alternativeNames(old));
    missing.removeAll(alternativeNames(next));
    // An address that was wrongly given as a DNS name.
    missing.removeIf(name ->
        name.getLast() instanceof String host
            && Certificates.isAddress(host)
            && Certificates.isValidFor(next, host));
    boolean correctsHost = !before.isValidFor(advertisedHost) && after.isValidFor(advertisedHost);
    if (isOff(BrokerSecurityConfigs.SSL_ALLOW_SAN_CHANGES_CONFIG)
        && !missing.isEmpty()
        && !correctsHost) {
      throw new ConfigException(
          "the new certificate lacks the alternative names "
              + missing.stream().map(name -> String.valueOf(name.getLast())).sorted().toList()
              + "; set "
              + BrokerSecurityConfigs.SSL_ALLOW_SAN_CHANGES_CONFIG
              + "=true to allow that");
    }
  }

  private boolean isOff(String key) {
    return !Boolean.parseBoolean(String.valueOf(configs.get(key)));
  }

  private static Collection<List<?>> alternativeNames(X509Certificate certificate) {
    try {
      Collection<List<?>> names = certificate.getSubjectAlternativeNames();
      return names == null ? List.of() : names;
    } catch (CertificateParsingException e) {
      throw new ConfigException("the alternative names cannot be read: " + e.getMessage());
    }
  }
}
