package io.millrace.toolkit.cert;

import io.millrace.security.certificate.Certificates;
import io.millrace.toolkit.Json;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// What people want to know of a certificate.
///
/// @param hosts names and addresses that it is good for
/// @param until its last moment
/// @param daysLeft negative when it is over
public record Facts(
    String subject,
    String serial,
    List<String> hosts,
    String issuer,
    Instant from,
    Instant until,
    long daysLeft,
    String sha256) {

  private static final long A_DAY = 86_400;

  public static Facts of(X509Certificate certificate, Instant now) {
    Instant until = certificate.getNotAfter().toInstant();
    return new Facts(
        certificate.getSubjectX500Principal().getName(),
        serial(certificate),
        Certificates.hosts(certificate),
        certificate.getIssuerX500Principal().getName(),
        certificate.getNotBefore().toInstant(),
        until,
        days(ChronoUnit.SECONDS.between(now, until)),
        fingerprint(certificate));
  }

  /// The serial number in hexadecimal, as `openssl x509 -serial` prints it.
  public static String serial(X509Certificate certificate) {
    return Certificates.serial(certificate);
  }

  /// A day that has begun counts: a new certificate has all of its days.
  private static long days(long seconds) {
    return seconds < 0 ? Math.floorDiv(seconds, A_DAY) : Math.ceilDiv(seconds, A_DAY);
  }

  private static String fingerprint(X509Certificate certificate) {
    try {
      return HexFormat.ofDelimiter(":")
          .withUpperCase()
          .formatHex(MessageDigest.getInstance("SHA-256").digest(certificate.getEncoded()));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JVM has SHA-256", e);
    }
  }

  /// `ends 2029-03-24, in 824 days`.
  public String end() {
    LocalDate day = LocalDate.ofInstant(until, ZoneOffset.UTC);
    return daysLeft < 0
        ? "ended " + day
        : String.format(Locale.ROOT, "ends %s, in %d days", day, daysLeft);
  }

  public Map<String, Object> json() {
    return Json.object(
        "subject", subject,
        "serial", serial,
        "hosts", hosts,
        "issuer", issuer,
        "from", from.toString(),
        "until", until.toString(),
        "days_left", daysLeft,
        "sha256", sha256);
  }
}
