package io.millrace.metadata.identity;

import io.millrace.metadata.table.Codec;
import io.millrace.metadata.table.MetadataTable;
import io.millrace.metadata.table.TableRegistry;
import java.math.BigInteger;
import java.security.cert.X509Certificate;
import java.util.Locale;
import java.util.Optional;
import javax.security.auth.x500.X500Principal;
import org.apache.kafka.common.errors.InvalidRequestException;

/// Identifies an X.509 certificate as a CRL does: by serial number and issuer.
///
/// @param serial in hexadecimal, as `openssl x509 -serial` prints it
/// @param issuer the RFC 2253 name in lower case
public record CertificateId(String serial, String issuer) {
  /// The cluster's revoked certificates, each with its subject if that is known. Rows are never
  /// changed or removed.
  public static final MetadataTable<CertificateId, String> REVOKED =
      MetadataTable.of(
          TableRegistry.REVOKED_CERTIFICATES, Codec.of(CertificateId::decode), Codec.STRING);

  /// The same for those that links have copied from other clusters. They apply only to clients, so
  /// that no other cluster can cut off a node, and they outlast their link.
  public static final MetadataTable<CertificateId, String> COPIED =
      MetadataTable.of(
          TableRegistry.COPIED_REVOCATIONS, Codec.of(CertificateId::decode), Codec.STRING);

  public static CertificateId of(X509Certificate certificate) {
    return of(certificate.getSerialNumber(), certificate.getIssuerX500Principal());
  }

  public static CertificateId of(BigInteger serial, X500Principal issuer) {
    return new CertificateId(format(serial), issuer.getName().toLowerCase(Locale.ROOT));
  }

  /// Parses a user's input.
  ///
  /// @throws InvalidRequestException if either part is malformed
  public static CertificateId parse(String serial, String issuer) {
    BigInteger number =
        parseSerial(serial)
            .orElseThrow(() -> new InvalidRequestException("A serial number is hexadecimal."));
    try {
      return of(number, new X500Principal(issuer));
    } catch (IllegalArgumentException _) {
      throw new InvalidRequestException("The issuer is not a distinguished name, such as CN=ca.");
    }
  }

  /// Accepts either case, and colons between the bytes.
  public static Optional<BigInteger> parseSerial(String text) {
    return Optional.of(text.replace(":", ""))
        .filter(digits -> digits.matches("\\p{XDigit}{1,128}"))
        .map(digits -> new BigInteger(digits, 16));
  }

  public static String format(BigInteger serial) {
    String digits = serial.abs().toString(16).toUpperCase(Locale.ROOT);
    return digits.length() % 2 == 0 ? digits : "0" + digits;
  }

  /// The inverse of [#toString].
  public static CertificateId decode(String stored) {
    String[] parts = stored.split(" ", 2);
    return new CertificateId(parts[0], parts[parts.length - 1]);
  }

  @Override
  public String toString() {
    return serial + " " + issuer;
  }
}
