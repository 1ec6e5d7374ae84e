package io.millrace.security;

import io.millrace.runtime.TlsSettings;
import io.millrace.runtime.real.tls.TrialHandshake;
import io.millrace.security.certificate.Certificates;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.security.auth.x500.X500Principal;
import org.apache.kafka.common.config.ConfigException;

/// Trial handshakes that test a TLS configuration before a connection depends on it.
final class TlsTrials {

  private TlsTrials() {}

  /// Tests that a client that trusts the certificate could connect.
  ///
  /// @throws ConfigException with the reason why none could
  static void requireUsable(TlsStores stores) {
    SSLEngine client = TrialHandshake.permissiveClient();
    SSLEngine server = stores.settings().engines().server();
    server.setNeedClientAuth(false);
    try {
      TrialHandshake.run(client, server);
      requireValid(
          Arrays.stream(client.getSession().getPeerCertificates())
              .map(X509Certificate.class::cast)
              .toList());
    } catch (SSLException e) {
      throw new ConfigException(
          stores.chain().isEmpty()
              ? "there is no certificate; set ssl.keystore.location"
              : "a trial handshake failed ("
                  + e.getMessage()
                  + "); the private key must match the"
                  + " certificate, and the protocols and cipher suites must suit the key");
    }
  }

  /// Checks the leaf, and its issuer if that is an intermediate. Clients may have their own copy of
  /// a root, and ignore an expired cross-signature further up.
  ///
  /// @throws ConfigException if one has expired or is not valid yet
  private static void requireValid(List<X509Certificate> chain) {
    for (int i = 0; i < Math.min(2, chain.size()); i++) {
      X509Certificate certificate = chain.get(i);
      X500Principal subject = certificate.getSubjectX500Principal();
      try {
        if (i == 0 || !subject.equals(certificate.getIssuerX500Principal())) {
          certificate.checkValidity();
        }
      } catch (CertificateExpiredException _) {
        throw new ConfigException(
            "the certificate of "
                + subject
                + " expired at "
                + certificate.getNotAfter().toInstant()
                + "; "
                + Certificates.RENEW);
      } catch (CertificateNotYetValidException _) {
        throw new ConfigException(
            "the certificate of "
                + subject
                + " is not valid before "
                + certificate.getNotBefore().toInstant());
      }
    }
  }

  /// Tests that a node configured like `from` could connect to one configured like `to`. Host names
  /// are not compared.
  ///
  /// @throws ConfigException that starts with `problem` if it could not
  static void requireConnection(TlsSettings from, TlsSettings to, String problem) {
    SSLEngine client = from.engines().client("", -1);
    SSLParameters parameters = client.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("");
    client.setSSLParameters(parameters);
    try {
      TrialHandshake.run(client, to.engines().server());
    } catch (SSLException
        | RuntimeException e) { // The JDK's error for an empty trust store is unchecked.
      throw new ConfigException(problem + ": " + e.getMessage());
    }
  }
}
