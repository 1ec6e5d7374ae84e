package io.millrace.security;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// The CAs that a clients' listener trusts besides its trust store, such as another cluster's.
/// [ClientListener] rejects their certificates with a super user's name: the other cluster's nodes
/// may have the same name as this one's.
///
/// They are not in the trust store, so that a release without that check does not trust them.
///
/// @param pem empty for none
public record ApplicationCas(String pem) {
  public static final String LOCATION = "ssl.application.ca.location";

  /// Blocks for the file, which is read like the stores.
  static ApplicationCas read(Map<String, ?> configs) {
    String location = TlsProperties.text(configs, LOCATION);
    try {
      return new ApplicationCas(location.isBlank() ? "" : Utils.readFileAsString(location).strip());
    } catch (IOException _) {
      throw new ConfigException(LOCATION, location, "the file is missing or cannot be read");
    }
  }

  /// A copy of `configs` whose trust store has these CAs too.
  Map<String, Object> addTo(Map<String, Object> configs, @Nullable KeyStore trusted) {
    if (trusted == null || TlsProperties.hasCustomFactory(configs)) {
      throw new ConfigException(LOCATION + " needs a trust store, and no ssl.engine.factory.class");
    }
    var text = new StringBuilder();
    try {
      List<Certificate> all =
          new ArrayList<>(
              CertificateFactory.getInstance("X.509")
                  .generateCertificates(
                      new ByteArrayInputStream(pem.getBytes(StandardCharsets.UTF_8))));
      for (String alias : Collections.list(trusted.aliases())) {
        if (trusted.getCertificate(alias) instanceof Certificate certificate) {
          all.add(certificate);
        }
      }
      for (Certificate certificate : all) {
        text.append(PemKeyStore.encode("CERTIFICATE", certificate.getEncoded()));
      }
    } catch (GeneralSecurityException e) {
      throw new ConfigException(LOCATION + " is not a PEM file of certificates: " + e.getMessage());
    }
    Map<String, Object> extended = new HashMap<>(configs);
    extended.remove(SslConfigs.SSL_TRUSTSTORE_LOCATION_CONFIG);
    extended.remove(SslConfigs.SSL_TRUSTSTORE_PASSWORD_CONFIG);
    extended.put(SslConfigs.SSL_TRUSTSTORE_TYPE_CONFIG, "PEM");
    extended.put(SslConfigs.SSL_TRUSTSTORE_CERTIFICATES_CONFIG, new Password(text.toString()));
    return extended;
  }
}
