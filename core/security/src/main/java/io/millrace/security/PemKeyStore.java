package io.millrace.security;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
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

  private static final int INTEGER = 0x02;
  private static final int OCTET_STRING = 0x04;
  private static final int SEQUENCE = 0x30;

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

  /// Each certificate followed by its issuer's; unchanged if they do not form a single chain.
  private static List<X509Certificate> leafFirst(List<X509Certificate> certificates) {
    for (X509Certificate leaf : certificates) {
      Set<X509Certificate> rest = new LinkedHashSet<>(certificates);
      List<X509Certificate> ordered = new ArrayList<>();
      Optional<X509Certificate> next = Optional.of(leaf);
      while (next.isPresent()) {
        rest.remove(next.get());
        ordered.add(next.get());
        X500Principal issuer = next.get().getIssuerX500Principal();
        next = rest.stream().filter(it -> it.getSubjectX500Principal().equals(issuer)).findFirst();
      }
      if (rest.isEmpty()) {
        return ordered;
      }
    }
    return certificates;
  }

  /// PKCS#8 (RFC 5208) wraps a traditional key with a version and an algorithm identifier, which is
  /// also the first element of the certificate's public key.
  private static String pkcs8(MatchResult traditional, X509Certificate leaf) {
    if (traditional.group(1).contains("Proc-Type:")) {
      throw new ConfigException(
          "an encrypted key must be in PKCS#8 format; `openssl pkcs8 -topk8` converts it");
    }
    byte[] key = decode(traditional);
    ByteBuffer fields = derContent(ByteBuffer.wrap(key));
    derContent(fields); // the version
    if (fields.get() != SEQUENCE) { // Otherwise it is PKCS#8 already, with the wrong label.
      ByteBuffer algorithm =
          derContent(derContent(ByteBuffer.wrap(leaf.getPublicKey().getEncoded())));
      key =
          der(
              SEQUENCE,
              der(INTEGER, new byte[1]),
              der(SEQUENCE, Utils.toArray(algorithm)),
              der(OCTET_STRING, key));
    }
    return encode("PRIVATE KEY", key);
  }

  /// Consumes one DER element and returns its content.
  private static ByteBuffer derContent(ByteBuffer in) {
    in.get(); // the tag
    int length = in.get();
    if (length < 0) {
      byte[] digits = new byte[length & 0x7F];
      in.get(digits);
      length = new BigInteger(1, digits).intValue();
    }
    ByteBuffer content = in.slice(in.position(), length);
    in.position(in.position() + length);
    return content;
  }

  private static byte[] der(int tag, byte[]... parts) {
    int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(tag);
    if (length > 0xFF) {
      out.write(0x82);
      out.write(length >> 8);
    } else if (length > 0x7F) {
      out.write(0x81);
    }
    out.write(length);
    Arrays.stream(parts).forEach(out::writeBytes);
    return out.toByteArray();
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
