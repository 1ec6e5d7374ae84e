package io.millrace.toolkit.client;

import io.millrace.security.RenewableTls;
import io.millrace.security.certificate.Certificates;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.ExitCode;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.errors.SslAuthenticationException;

/// Recognizes the failures that an expired or revoked certificate causes.
public final class CertificateFailures {
  private CertificateFailures() {}

  /// The failure with its reason and remedy if a certificate has caused it; otherwise unchanged.
  ///
  /// @param config the client's properties
  public static CommandFailure explain(CommandFailure failure, Map<String, Object> config) {
    List<Throwable> causes =
        Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause).toList();
    boolean refused = causes.stream().anyMatch(SslAuthenticationException.class::isInstance);
    if (causes.stream()
            .filter(CertificateExpiredException.class::isInstance)
            .findFirst()
            .orElse(null)
        instanceof Throwable expired) {
      return new CommandFailure(
          failure.exitCode(),
          "the broker's certificate has expired (" + expired.getMessage() + ")",
          "renew it with millrace cert renew, and install the new files on the nodes");
    }
    if (causes.getLast() instanceof CertificateException mismatch
        && String.valueOf(mismatch.getMessage())
            .matches("No (subject alternative|name matching).*")) {
      return new CommandFailure(
          failure.exitCode(),
          "a broker's certificate lacks the name by which it is reached: " + mismatch.getMessage(),
          "use a name that the certificate has, or install that host's own certificate");
    }
    // A client may miss the alert, and retry until it times out.
    List<X509Certificate> own =
        refused || failure.exitCode() == ExitCode.UNREACHABLE ? own(config) : List.of();
    for (X509Certificate certificate : own) {
      if (Certificates.expiry(certificate).orElse(null) instanceof String text) {
        return new CommandFailure(
            failure.exitCode(),
            refused ? text : failure.message() + "; " + text,
            Certificates.RENEW);
      }
    }
    // The JDK's servers send this alert for every certificate that they refuse.
    String alert = "Received fatal alert: certificate_unknown";
    if (!own.isEmpty()
        && causes.stream().anyMatch(it -> String.valueOf(it.getMessage()).contains(alert))) {
      return new CommandFailure(
          failure.exitCode(),
          Certificates.describe(own.getFirst())
              + " is revoked, or the broker does not trust its CA",
          "use another certificate; the broker's log has the reason");
    }
    return failure;
  }

  /// The client's chain; empty if it has none, or its stores cannot be read.
  private static List<X509Certificate> own(Map<String, Object> config) {
    try {
      return PortProbe.usesTls(config)
          ? new RenewableTls("client", false, new ConfigDef().withClientSslSupport().parse(config))
              .chain()
          : List.of();
    } catch (KafkaException | IllegalArgumentException _) {
      return List.of();
    }
  }
}
