package io.millrace.security;

import io.millrace.runtime.real.tls.TrialHandshake;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.security.cert.CertificateException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.apache.kafka.common.utils.Utils;

/// Translates the `ssl.*` values that only Millrace accepts into values that Kafka's classes read.
public final class TlsProperties {

  private static final String LOCATION = SslConfigs.SSL_KEYSTORE_LOCATION_CONFIG;
  private static final String KEY = SslConfigs.SSL_KEYSTORE_KEY_CONFIG;
  private static final String CHAIN = SslConfigs.SSL_KEYSTORE_CERTIFICATE_CHAIN_CONFIG;

  private TlsProperties() {}

  /// A copy of `configs` for a Kafka client or engine factory. Blocks to read a PEM key store.
  ///
  /// @throws ConfigException for a key that cannot be converted, or if no cipher suite is usable
  public static Map<String, Object> forKafka(Map<String, ?> configs) {
    Map<String, Object> translated = new HashMap<>(configs);
    if (selectsBoringSsl(configs)) {
      translated.remove(SslConfigs.SSL_PROVIDER_CONFIG);
    }
    if (!hasCustomFactory(configs)) {
      if (text(configs, SslConfigs.SSL_KEYSTORE_TYPE_CONFIG).equals("PEM")) {
        normalizePem(translated);
      }
      if (text(translated, SslConfigs.SSL_PROVIDER_CONFIG).isEmpty()) {
        dropUnsupportedSuites(translated);
      }
    }
    return translated;
  }

  /// Whether `ssl.engine.factory.class` names a plug-in.
  public static boolean hasCustomFactory(Map<String, ?> configs) {
    Object factory = configs.get(SslConfigs.SSL_ENGINE_FACTORY_CLASS_CONFIG);
    return factory != null && !factory.equals(DefaultSslEngineFactory.class);
  }

  static boolean selectsBoringSsl(Map<String, ?> configs) {
    return text(configs, SslConfigs.SSL_PROVIDER_CONFIG).equalsIgnoreCase("BoringSSL");
  }

  /// Empty if the setting is absent.
  static String text(Map<String, ?> configs, String key) {
    Object value = configs.get(key);
    return value instanceof Password password ? password.value() : Objects.toString(value, "");
  }

  private static void normalizePem(Map<String, Object> configs) {
    try {
      PemKeyStore written = new PemKeyStore(text(configs, KEY), text(configs, CHAIN));
      boolean inFile = written.key().isEmpty() && written.chain().isEmpty();
      if (inFile) {
        String content = Utils.readFileAsString(text(configs, LOCATION));
        written = new PemKeyStore(content, content);
      }
      PemKeyStore normalized = written.normalized();
      if (!normalized.equals(written)) {
        configs.put(KEY, new Password(normalized.key()));
        configs.put(CHAIN, new Password(normalized.chain()));
        if (inFile) {
          configs.remove(LOCATION);
        }
      }
    } catch (IOException
        | CertificateException
        | IllegalArgumentException
        | IndexOutOfBoundsException
        | BufferUnderflowException _) {
      // The store is missing or damaged. Kafka's reader gets it unchanged and reports that.
    }
  }

  private static void dropUnsupportedSuites(Map<String, Object> configs) {
    String key = SslConfigs.SSL_CIPHER_SUITES_CONFIG;
    if (configs.get(key) instanceof List<?> listed && !listed.isEmpty()) {
      List<String> supported =
          List.of(TrialHandshake.permissiveClient().getSupportedCipherSuites());
      List<String> usable =
          listed.stream().map(String::valueOf).filter(supported::contains).toList();
      if (usable.isEmpty()) {
        throw new ConfigException(key, listed, "all of them are unknown to this JDK or disabled");
      }
      configs.put(key, usable);
    }
  }
}
