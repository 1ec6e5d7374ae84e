package io.millrace.security;

import io.millrace.runtime.TlsSettings;
import io.millrace.runtime.TlsSettings.ClientCertificate;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.jspecify.annotations.Nullable;

/// The certificates, the key and the other `ssl.*` settings of a listener as they were read at one
/// moment: JKS, PKCS12 and PEM, as Kafka's own reader takes them. Immutable, any thread.
final class TlsStores {

  /// Settings of Kafka's that name code to run instead of ours.
  private static final List<String> FOREIGN =
      List.of(
          SslConfigs.SSL_ENGINE_FACTORY_CLASS_CONFIG,
          SslConfigs.SSL_PROVIDER_CONFIG,
          SslConfigs.SSL_SECURE_RANDOM_IMPLEMENTATION_CONFIG);

  private final DefaultSslEngineFactory stores;
  private final TlsSettings settings;

  private TlsStores(DefaultSslEngineFactory stores, TlsSettings settings) {
    this.stores = stores;
    this.settings = settings;
  }

  /// Blocks for the files.
  ///
  /// @param configs of one listener: what has `listener.name.<name>.` in front counts before what
  ///   has not
  /// @throws KafkaException naming the setting or file that cannot be used
  static TlsStores read(Map<String, ?> configs) {
    for (String key : FOREIGN) {
      if (configs.get(key) != null) {
        throw new ConfigException(key, configs.get(key), "has no effect here: remove it");
      }
    }
    DefaultSslEngineFactory stores = new DefaultSslEngineFactory();
    stores.configure(configs);
    try {
      return new TlsStores(
          stores,
          new TlsSettings(
              keys(configs, stores.keystore()),
              trust(configs, stores.truststore()),
              list(configs, SslConfigs.SSL_ENABLED_PROTOCOLS_CONFIG),
              list(configs, SslConfigs.SSL_CIPHER_SUITES_CONFIG),
              clientCertificate(configs),
              !text(configs, SslConfigs.SSL_ENDPOINT_IDENTIFICATION_ALGORITHM_CONFIG).isEmpty()));
    } catch (GeneralSecurityException e) {
      throw new KafkaException("The key store cannot be used: " + e.getMessage(), e);
    }
  }

  TlsSettings settings() {
    return settings;
  }

  /// Whether the settings or the files are others by now. Blocks for the files' time stamps.
  boolean isOutdated(Map<String, Object> configs) {
    return stores.shouldBeRebuilt(configs);
  }

  /// The listener's certificate first, then those that vouch for it; empty where it has none.
  List<X509Certificate> chain() {
    KeyStore store = stores.keystore();
    try {
      for (String alias : store == null ? List.<String>of() : Collections.list(store.aliases())) {
        if (store.isKeyEntry(alias)) {
          return Arrays.stream(store.getCertificateChain(alias))
              .map(X509Certificate.class::cast)
              .toList();
        }
      }
      return List.of();
    } catch (KeyStoreException e) {
      throw new IllegalStateException("a key store that was loaded", e);
    }
  }

  private static @Nullable KeyManagerFactory keys(Map<String, ?> configs, @Nullable KeyStore store)
      throws GeneralSecurityException {
    if (store == null) {
      return null;
    }
    Object password = configs.get(SslConfigs.SSL_KEY_PASSWORD_CONFIG);
    if (password == null) {
      password = configs.get(SslConfigs.SSL_KEYSTORE_PASSWORD_CONFIG);
    }
    KeyManagerFactory keys =
        KeyManagerFactory.getInstance(text(configs, SslConfigs.SSL_KEYMANAGER_ALGORITHM_CONFIG));
    keys.init(store, password instanceof Password set ? set.value().toCharArray() : null);
    return keys;
  }

  private static TrustManagerFactory trust(Map<String, ?> configs, @Nullable KeyStore store)
      throws GeneralSecurityException {
    TrustManagerFactory trust =
        TrustManagerFactory.getInstance(
            text(configs, SslConfigs.SSL_TRUSTMANAGER_ALGORITHM_CONFIG));
    trust.init(store);
    return trust;
  }

  /// Kafka takes a word that it does not know for `none`.
  private static ClientCertificate clientCertificate(Map<String, ?> configs) {
    String key = BrokerSecurityConfigs.SSL_CLIENT_AUTH_CONFIG;
    String word = text(configs, key);
    return switch (word.toLowerCase(Locale.ROOT)) {
      case "", "none" -> ClientCertificate.NONE;
      case "requested" -> ClientCertificate.REQUESTED;
      case "required" -> ClientCertificate.REQUIRED;
      default -> throw new ConfigException(key, word, "must be required, requested or none");
    };
  }

  private static String text(Map<String, ?> configs, String key) {
    Object value = configs.get(key);
    return value == null ? "" : value.toString();
  }

  private static List<String> list(Map<String, ?> configs, String key) {
    return configs.get(key) instanceof List<?> values
        ? values.stream().map(String::valueOf).toList()
        : List.of();
  }
}
