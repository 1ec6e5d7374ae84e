package io.millrace.acceptance.releases;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Keeps recorded certificates from expiring. Only their dates and signatures change.
final class StoredCertificates {
  private static final Pattern CERTIFICATE =
      Pattern.compile("(?<=BEGIN CERTIFICATE-----\\n)[^-]+(?=\\n-----END)");

  /// Two DER values of the type UTCTime, which ends with the year 2049.
  private static final String VALIDITY = "\\x17\\r\\d{12}Z\\x17\\r\\d{12}Z";

  private static final String EXTENDED = "\027\r000101000000Z\027\r491231000000Z";
  private static final int SEQUENCE = 0x30;
  private static final int BIT_STRING = 0x03;

  /// A tag, and a length of 256 to 65,535 bytes.
  private static final int HEADER_BYTES = 4;

  private StoredCertificates() {}

  /// Signs every certificate below the folder of a CA again, as valid from 2000 to 2049.
  static void extend(Path folder) throws IOException {
    byte[] key = decode(Files.readString(folder.resolve("ca-key.pem")).replaceAll("-.*-", ""));
    // Signatures are random, and the copies in issued/ must stay equal to their certificates.
    Map<String, String> extended = new HashMap<>();
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Files.writeString(
            file,
            CERTIFICATE
                .matcher(Files.readString(file))
                .replaceAll(it ->
                    extended.computeIfAbsent(
                        it.group(), text -> encode(extend(decode(text), key)))));
      }
    }
  }

  /// A certificate is a sequence of its signed part, the algorithm, and the signature.
  private static byte[] extend(byte[] der, byte[] key) {
    try {
      var certificate =
          (X509Certificate)
              CertificateFactory.getInstance("X.509")
                  .generateCertificate(new ByteArrayInputStream(der));
      byte[] signed =
          new String(certificate.getTBSCertificate(), ISO_8859_1)
              .replaceFirst(VALIDITY, EXTENDED)
              .getBytes(ISO_8859_1);
      var signer = Signature.getInstance(certificate.getSigAlgName());
      signer.initSign(
          KeyFactory.getInstance(certificate.getPublicKey().getAlgorithm())
              .generatePrivate(new PKCS8EncodedKeySpec(key)));
      signer.update(signed);
      int at = HEADER_BYTES + signed.length;
      byte[] algorithm = Arrays.copyOfRange(der, at, at + 2 + der[at + 1]);
      return value(SEQUENCE, signed, algorithm, value(BIT_STRING, new byte[1], signer.sign()));
    } catch (GeneralSecurityException e) {
      throw new AssertionError(e);
    }
  }

  private static byte[] value(int tag, byte[]... parts) {
    int length = Stream.of(parts).mapToInt(part -> part.length).sum();
    var out = new ByteArrayOutputStream();
    out.write(tag);
    if (length > 0xff) {
      out.write(0x82);
      out.write(length >> 8);
    } else if (length > 0x7f) {
      out.write(0x81);
    }
    out.write(length);
    Stream.of(parts).forEach(out::writeBytes);
    return out.toByteArray();
  }

  private static byte[] decode(String base64) {
    return Base64.getMimeDecoder().decode(base64);
  }

  private static String encode(byte[] der) {
    return Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
  }
}
