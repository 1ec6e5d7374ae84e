package io.millrace.security;

import io.millrace.runtime.TlsSettings;
import io.millrace.runtime.TlsSettings.ClientCertificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;

/// Judges new certificates by those in use, before they count.
///
/// Names stay unless the settings let them change, as in Kafka. Other nodes must go on trusting
/// this one, and it them: each of them has its own certificates changed at another moment. Kafka
/// tries a handshake between the old and the new for that, which an expired certificate cannot
/// pass; here such a one can be replaced.
///
/// @param configs with `ssl.allow.dn.changes` and `ssl.allow.san.changes`
record CertificateChange(TlsStores before, TlsStores after, Map<String, ?> configs) {

  /// Stands for every way to agree on keys.
  private static final String ANY_KEY_EXCHANGE = "UNKNOWN";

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
    checkNames(old.getFirst(), next.getFirst());
    if (ofNodes) {
      checkTrust(before.settings(), next, "Other nodes would not trust the new certificate");
      checkTrust(after.settings(), next, "The new trust store does not fit the new certificate");
      if (!isOver(old)) {
        checkTrust(after.settings(), old, "The certificates of other nodes would not be trusted");
      }
    }
  }

  private void checkNames(X509Certificate old, X509Certificate next) {
    if (isOff(BrokerSecurityConfigs.SSL_ALLOW_DN_CHANGES_CONFIG)
        && !old.getSubjectX500Principal().equals(next.getSubjectX500Principal())) {
      throw new ConfigException(
          "the new certificate is of "
              + next.getSubjectX500Principal()
              + " and not of "
              + old.getSubjectX500Principal()
              + "; "
              + BrokerSecurityConfigs.SSL_ALLOW_DN_CHANGES_CONFIG
              + "=true lets it change");
    }
    Set<List<?>> missing = new HashSet<>(alternativeNames(old));
    missing.removeAll(alternativeNames(next));
    if (isOff(BrokerSecurityConfigs.SSL_ALLOW_SAN_CHANGES_CONFIG) && !missing.isEmpty()) {
      throw new ConfigException(
          "the new certificate lacks the alternative names "
              + missing.stream().map(name -> String.valueOf(name.getLast())).sorted().toList()
              + "; "
              + BrokerSecurityConfigs.SSL_ALLOW_SAN_CHANGES_CONFIG
              + "=true lets them change");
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

  private static boolean isOver(List<X509Certificate> chain) {
    try {
      for (X509Certificate certificate : chain) {
        certificate.checkValidity();
      }
      return false;
    } catch (CertificateException _) {
      return true;
    }
  }

  private static void checkTrust(TlsSettings by, List<X509Certificate> chain, String problem) {
    X509Certificate[] shown = chain.toArray(X509Certificate[]::new);
    try {
      for (TrustManager manager : by.trust().getTrustManagers()) {
        if (manager instanceof X509TrustManager judge) {
          judge.checkServerTrusted(shown, ANY_KEY_EXCHANGE);
          if (by.clientCertificate() != ClientCertificate.NONE) {
            judge.checkClientTrusted(shown, ANY_KEY_EXCHANGE);
          }
        }
      }
    } catch (CertificateException e) {
      throw new ConfigException(problem + ": " + e.getMessage());
    }
  }
}
