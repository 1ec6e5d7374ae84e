package io.millrace.security;

import io.millrace.security.certificate.CertificatePaths;
import io.millrace.security.certificate.Der;
import java.io.ByteArrayInputStream;
import java.nio.ByteBuffer;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.security.auth.x500.X500Principal;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.utils.Utils;

/// Converts the PEM forms that Kafka's reader rejects: PKCS#1 and SEC1 keys, and chains that do not
/// start with the leaf certificate.
///
/// @param key PEM text with the private key
/// @param chain PEM text with the certificates
public record PemKeyStore(String key, String chain) {

  private static final Pattern CERTIFICATE =
      Pattern.compile("-----BEGIN CERTIFICATE-----([^-]+)-----END");
  private static final Pattern TRADITIONAL_KEY =
      Pattern.compile("-----BEGIN (?:RSA|EC) PRIVATE KEY-----(.+?)-----END", Pattern.DOTALL);

  /// With a PKCS#8 key and the leaf first. Equal to this one if nothing needs converting.
  ///
  /// @throws CertificateException if a certificate cannot be parsed
  /// @throws ConfigException for a key in OpenSSL's legacy encryption
  public PemKeyStore normalized() throws CertificateException {
    List<X509Certificate> written = new ArrayList<>();
    CertificateFactory x509 = CertificateFactory.getInstance("X.509");
    for (MatchResult block : CERTIFICATE.matcher(chain).results().toList()) {
      written.add(
          (X509Certificate) x509.generateCertificate(new ByteArrayInputStream(decode(block))));
    }
    List<X509Certificate> ordered = leafFirst(written);
    Matcher traditional = TRADITIONAL_KEY.matcher(key);
    boolean convertsKey = !ordered.isEmpty() && traditional.find();
    if (!convertsKey && ordered.equals(written)) {
      return this;
    }
    StringBuilder orderedText = new StringBuilder();
    for (X509Certificate certificate : ordered) {
      orderedText.append(encode("CERTIFICATE", certificate.getEncoded()));
    }
    return new PemKeyStore(
        convertsKey ? pkcs8(traditional, ordered.getFirst()) : key, orderedText.toString());
  }

  /// The leaf's path, and then the cross-signatures that continue it for clients with another root.
  /// Unchanged without a single leaf.
  private static List<X509Certificate> leafFirst(List<X509Certificate> certificates) {
    List<X509Certificate> leaves = CertificatePaths.leaves(certificates);
    if (leaves.size() != 1) {
      return certificates;
    }
    List<X509Certificate> ordered = new ArrayList<>();
    List<X509Certificate> rest = new ArrayList<>(certificates);
    List<X509Certificate> next = leaves;
    while (!next.isEmpty()) {
      ordered.addAll(CertificatePaths.among(rest).ofAny(next));
      rest.removeAll(ordered);
      X500Principal issuer = ordered.getLast().getIssuerX500Principal();
      next = rest.stream().filter(it -> it.getSubjectX500Principal().equals(issuer)).toList();
    }
    return ordered;
  }

  /// PKCS#8 (RFC 5208) wraps a traditional key with a version and an algorithm identifier, which is
  /// also the first element of the certificate's public key.
  private static String pkcs8(MatchResult traditional, X509Certificate leaf) {
    if (traditional.group(1).contains("Proc-Type:")) {
      throw new ConfigException(
          "an encrypted key must be in PKCS#8 format; `openssl pkcs8 -topk8` converts it");
    }
    byte[] key = decode(traditional);
    ByteBuffer fields = Der.content(ByteBuffer.wrap(key));
    Der.content(fields); // the version
    if (fields.get() != Der.SEQUENCE) { // Otherwise it is PKCS#8 already, with the wrong label.
      ByteBuffer algorithm =
          Der.content(Der.content(ByteBuffer.wrap(leaf.getPublicKey().getEncoded())));
      key =
          Der.element(
              Der.SEQUENCE,
              Der.element(Der.INTEGER, new byte[1]),
              Der.element(Der.SEQUENCE, Utils.toArray(algorithm)),
              Der.element(Der.OCTET_STRING, key));
    }
    return encode("PRIVATE KEY", key);
  }

  private static byte[] decode(MatchResult block) {
    return Base64.getMimeDecoder().decode(block.group(1));
  }

  static String encode(String label, byte[] content) {
    return "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n"
        .formatted(label, Base64.getMimeEncoder().encodeToString(content));
  }

  @Override
  public String toString() {
    return Password.HIDDEN;
  }
}
