package io.millrace.toolkit.cert;

import io.millrace.security.PemKeyStore;
import io.millrace.security.certificate.CertificatePaths;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.input.TextInput;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// PEM files: certificates, and keys as PKCS#8.
public final class Pem {
  private static final String KEY = "PRIVATE KEY";
  private static final String CERTIFICATE = "CERTIFICATE";
  private static final Pattern BLOCK =
      Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----([^-]+)-----END \\1-----");
  private static final Base64.Encoder LINES =
      Base64.getMimeEncoder(64, "\n".getBytes(StandardCharsets.US_ASCII));

  private Pem() {}

  static String text(PrivateKey key) {
    return block(KEY, key.getEncoded());
  }

  static String text(X509Certificate certificate) {
    try {
      return block(CERTIFICATE, certificate.getEncoded());
    } catch (CertificateException e) {
      throw new IllegalStateException("a certificate without its bytes", e);
    }
  }

  public static String text(Collection<X509Certificate> certificates) {
    return certificates.stream().map(Pem::text).collect(Collectors.joining());
  }

  private static String block(String type, byte[] content) {
    return "-----BEGIN %s-----\n%s\n-----END %s-----\n"
        .formatted(type, LINES.encodeToString(content), type);
  }

  /// The certificates in a file, in their order.
  ///
  /// @throws CommandFailure if there is none
  public static List<X509Certificate> certificates(Path file) {
    List<X509Certificate> found = new ArrayList<>();
    try {
      CertificateFactory x509 = CertificateFactory.getInstance("X.509");
      for (byte[] content : blocks(read(file), CERTIFICATE)) {
        found.add((X509Certificate) x509.generateCertificate(new ByteArrayInputStream(content)));
      }
    } catch (CertificateException | IllegalArgumentException _) {
      throw CommandFailure.failed("a certificate in " + file + " is damaged", "");
    }
    if (found.isEmpty()) {
      throw CommandFailure.failed(
          "there is no certificate in " + file, "a PEM file has -----BEGIN CERTIFICATE-----");
    }
    return found;
  }

  /// The certificate that a file is about: the others, in any order, are its issuers.
  ///
  /// @throws CommandFailure if there is none, or several
  public static X509Certificate leaf(Path file) {
    List<X509Certificate> leaves = CertificatePaths.leaves(certificates(file));
    if (leaves.size() != 1) {
      throw CommandFailure.usage(
          file + " has several certificates that are not the issuers of one",
          "list them with millrace cert show, and copy the one that you mean into a file of its own");
    }
    return leaves.getFirst();
  }

  /// The key in a file, as PKCS#8, PKCS#1 or SEC1. Null unless it belongs to this certificate.
  ///
  /// @throws CommandFailure if the file has no unencrypted key; no message holds any of the file
  static @Nullable PrivateKey key(Path file, X509Certificate certificate) {
    String text = read(file);
    if (!hasKey(file) || text.contains("BEGIN ENCRYPTED") || text.contains("Proc-Type:")) {
      throw CommandFailure.failed(
          "there is no unencrypted key in " + file,
          "to decrypt or convert one: openssl pkey -in KEY -out KEY.pem");
    }
    try {
      String algorithm = certificate.getPublicKey().getAlgorithm();
      String pkcs8 = new PemKeyStore(text, text(certificate)).normalized().key();
      PrivateKey key =
          KeyFactory.getInstance(algorithm)
              .generatePrivate(new PKCS8EncodedKeySpec(blocks(pkcs8, KEY).getFirst()));
      Signature signature =
          Signature.getInstance(
              switch (algorithm) {
                case "RSA" -> "SHA256withRSA";
                case "EC" -> "SHA256withECDSA";
                default -> algorithm;
              });
      signature.initSign(key);
      byte[] signed = signature.sign();
      signature.initVerify(certificate.getPublicKey());
      return signature.verify(signed) ? key : null;
    } catch (GeneralSecurityException | RuntimeException _) {
      return null; // The key is damaged, or has another algorithm.
    }
  }

  /// Whether a file has a key, of whatever form.
  public static boolean hasKey(Path file) {
    return read(file).contains(KEY + "-----");
  }

  private static List<byte[]> blocks(String text, String type) {
    List<byte[]> blocks = new ArrayList<>();
    Matcher matcher = BLOCK.matcher(text);
    while (matcher.find()) {
      if (matcher.group(1).equals(type)) {
        blocks.add(Base64.getMimeDecoder().decode(matcher.group(2)));
      }
    }
    return blocks;
  }

  private static String read(Path file) {
    try {
      return Files.readString(file, StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      throw CommandFailure.failed("cannot read " + file + ": " + TextInput.reason(e), "");
    }
  }
}
