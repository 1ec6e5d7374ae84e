package io.millrace.security.certificate;

import io.millrace.metadata.identity.CertificateId;
import java.net.InetAddress;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// Functions on X.509 certificates.
public final class Certificates {
  public static final String RENEW =
      "renew it (millrace cert renew, or millrace cert create NAME --replace), and install the new file";

  private static final Pattern ADDRESS =
      Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}|[0-9a-fA-F:]*:[0-9a-fA-F:.]*");
  private static final int KEY_CERT_SIGN = 5;

  // The types of a GeneralName.
  static final int DNS_NAME = 2;
  static final int DIRECTORY_NAME = 4;
  static final int IP_ADDRESS = 7;

  private Certificates() {}

  /// The peer's certificate, followed by the issuers that it has sent; empty if it has none.
  public static List<X509Certificate> ofPeer(@Nullable SSLSession session) {
    try {
      return session == null
          ? List.of()
          : Stream.of(session.getPeerCertificates()).map(X509Certificate.class::cast).toList();
    } catch (SSLPeerUnverifiedException _) {
      return List.of();
    }
  }

  public static String serial(X509Certificate certificate) {
    return CertificateId.format(certificate.getSerialNumber());
  }

  /// `the certificate of CN=billing (serial 0A1B)`.
  public static String describe(X509Certificate certificate) {
    return "the certificate of %s (serial %s)"
        .formatted(certificate.getSubjectX500Principal().getName(), serial(certificate));
  }

  /// A sentence with the date if the certificate has expired by the system clock.
  public static Optional<String> expiry(X509Certificate certificate) {
    try {
      certificate.checkValidity();
      return Optional.empty();
    } catch (CertificateExpiredException _) {
      return Optional.of(
          describe(certificate) + " expired at " + certificate.getNotAfter().toInstant());
    } catch (CertificateNotYetValidException _) {
      return Optional.empty();
    }
  }

  /// Whether it is valid now by the system clock.
  public static boolean isCurrent(X509Certificate certificate) {
    try {
      certificate.checkValidity();
      return true;
    } catch (CertificateExpiredException | CertificateNotYetValidException _) {
      return false;
    }
  }

  /// A sentence with the date unless it is valid now.
  static Optional<String> invalidDates(X509Certificate certificate) {
    return isCurrent(certificate)
        ? Optional.empty()
        : expiry(certificate)
            .or(() ->
                Optional.of(
                    describe(certificate)
                        + " is not valid before "
                        + certificate.getNotBefore().toInstant()));
  }

  public static boolean isAddress(String host) {
    return ADDRESS.matcher(host).matches();
  }

  /// The host names and addresses among the subject alternative names.
  public static List<String> hosts(X509Certificate certificate) {
    return alternativeNames(certificate, DNS_NAME, IP_ADDRESS);
  }

  /// The same for a message, which marks an address that is wrongly given as a DNS name.
  public static List<String> describeHosts(X509Certificate certificate) {
    List<String> addresses = alternativeNames(certificate, IP_ADDRESS);
    return hosts(certificate).stream()
        .map(it ->
            isAddress(it) && !addresses.contains(it) ? "DNS:" + it + " (not IP:" + it + ")" : it)
        .toList();
  }

  private static List<String> alternativeNames(X509Certificate certificate, Integer... types) {
    try {
      Collection<List<?>> names = certificate.getSubjectAlternativeNames();
      return names == null
          ? List.of()
          : names.stream()
              .filter(it -> Stream.of(types).anyMatch(it.getFirst()::equals))
              .map(it -> String.valueOf(it.get(1)))
              .toList();
    } catch (CertificateParsingException _) {
      return List.of();
    }
  }

  /// Whether a client that verifies host names accepts the certificate for this host. As in the
  /// JDK, an address must have the type IP, and the common name counts if there is no DNS name.
  public static boolean isValidFor(X509Certificate certificate, String host) {
    if (isAddress(host)) {
      return alternativeNames(certificate, IP_ADDRESS).stream()
          .anyMatch(it -> isSameAddress(it, host));
    }
    List<String> names = alternativeNames(certificate, DNS_NAME);
    if (names.isEmpty()) {
      names =
          Stream.of(certificate.getSubjectX500Principal().getName().split("[,+]"))
              .filter(part -> part.startsWith("CN="))
              .map(part -> part.substring("CN=".length()))
              .toList();
    }
    // For a private CA, the JDK accepts a wildcard anywhere within a label.
    return names.stream()
        .map(name -> "(?i)" + Pattern.quote(name).replace("*", "\\E[^.]*\\Q") + "\\.?")
        .anyMatch(host::matches);
  }

  private static boolean isSameAddress(String one, String other) {
    try {
      return InetAddress.ofLiteral(one).equals(InetAddress.ofLiteral(other));
    } catch (IllegalArgumentException _) {
      return false;
    }
  }

  public static boolean isIssuedBy(X509Certificate certificate, X509Certificate issuer) {
    if (!certificate.getIssuerX500Principal().equals(issuer.getSubjectX500Principal())) {
      return false;
    }
    try {
      certificate.verify(issuer.getPublicKey());
      return true;
    } catch (GeneralSecurityException _) {
      return false;
    }
  }

  public static boolean isSelfSigned(X509Certificate certificate) {
    return isIssuedBy(certificate, certificate);
  }

  /// A root of version 1 has no extension that says so.
  public static boolean isCa(X509Certificate certificate) {
    return certificate.getBasicConstraints() >= 0
        || (certificate.getVersion() < 3 && isSelfSigned(certificate));
  }

  /// Whether it is a CA whose key may sign certificates.
  public static boolean maySign(X509Certificate certificate) {
    boolean[] usage = certificate.getKeyUsage();
    return isCa(certificate) && (usage == null || usage[KEY_CERT_SIGN]);
  }

  /// A CA with a new certificate for the same name and key remains the same CA.
  public static boolean isSameCa(X509Certificate one, X509Certificate other) {
    return one.getPublicKey().equals(other.getPublicKey())
        && one.getSubjectX500Principal().equals(other.getSubjectX500Principal());
  }
}
