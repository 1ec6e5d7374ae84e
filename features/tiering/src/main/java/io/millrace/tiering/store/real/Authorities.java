package io.millrace.tiering.store.real;

import io.millrace.tiering.store.StoreSettings;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.apache.kafka.common.config.ConfigException;

/// The certificate authorities that an S3 server of one's own is trusted by, in place of the JDK's.
public final class Authorities {
  private Authorities() {}

  /// Trusts the certificates in a PEM file. Blocks.
  ///
  /// @throws ConfigException where the file cannot be read, or has no certificate
  public static TrustManager[] in(String file) {
    try {
      KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
      trusted.load(null, null);
      // Some editors begin a file with a byte order mark.
      byte[] pem =
          Files.readString(Path.of(file)).replace("\uFEFF", "").getBytes(StandardCharsets.UTF_8);
      for (Certificate authority :
          CertificateFactory.getInstance("X.509")
              .generateCertificates(new ByteArrayInputStream(pem))) {
        trusted.setCertificateEntry("authority-" + trusted.size(), authority);
      }
      if (trusted.size() == 0) {
        throw new CertificateException("the file is empty");
      }
      var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      factory.init(trusted);
      return factory.getTrustManagers();
    } catch (IOException | GeneralSecurityException e) {
      throw new ConfigException(
          StoreSettings.S3_CA_FILE,
          file,
          (e instanceof NoSuchFileException ? "there is no such file" : e.toString())
              + ". Name a readable file with certificates in PEM");
    }
  }
}
