package io.millrace.security;

import static io.millrace.security.TlsProperties.text;

import io.millrace.runtime.TlsSettings;
import io.millrace.runtime.TlsSettings.BoringSslAllowed;
import io.millrace.runtime.TlsSettings.ClientCertificate;
import io.millrace.runtime.TlsSettings.EnginesOnly;
import io.millrace.security.certificate.Certificates;
import io.millrace.security.certificate.Revocations;
import io.millrace.security.certificate.RevokingTrustManager;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.security.auth.SslEngineFactory;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The certificates, the key and the other `ssl.*` settings of a listener as they were read at one
/// moment: JKS, PKCS12 and PEM, as Kafka's own reader takes them. Immutable, any thread.
final class TlsStores {

  private static final Logger LOG = LoggerFactory.getLogger(TlsStores.class);

  private final SslEngineFactory stores;
  private final TlsSettings settings;
  private final Trust trust;
  private final long expiredWhenRead;

  /// The engines that a Kafka broker would use.
  private record KafkaEngines(
      SslEngineFactory factory, String endpointIdentification, Supplier<Revocations> revocations)
      implements TlsSettings.Engines {
    @Override
    public Predicate<SSLSession> revoked() {
      return revocations.get();
    }

    @Override
    public SSLEngine server() {
      return factory.createServerSslEngine("", -1);
    }

    @Override
    public SSLEngine client(String host, int port) {
      return factory.createClientSslEngine(host, port, endpointIdentification);
    }
  }

  /// @param own has the configured trust store alone
  /// @param ownCas null without the setting for application CAs, and present while their file is
  ///   empty
  /// @param allCas null if a plug-in or the JDK's default decides
  private record Trust(
      SslEngineFactory own,
      ApplicationCas applications,
      @Nullable TrustManagerFactory ownCas,
      @Nullable TrustManagerFactory allCas) {}

  private TlsStores(SslEngineFactory stores, TlsSettings settings, Trust trust) {
    this.trust = trust;
    this.stores = stores;
    this.settings = settings;
    this.expiredWhenRead = countExpired();
  }

  /// Blocks for the files.
  ///
  /// @param configs of one listener: what has `listener.name.<name>.` in front counts before what
  ///   has not
  /// @throws KafkaException naming the setting or file that cannot be used
  static TlsStores read(
      String listener, Map<String, ?> configs, Supplier<Revocations> revocations) {
    Map<String, Object> translated = TlsProperties.forKafka(configs);
    List<String> dropped = new ArrayList<>(list(configs, SslConfigs.SSL_CIPHER_SUITES_CONFIG));
    dropped.removeAll(list(translated, SslConfigs.SSL_CIPHER_SUITES_CONFIG));
    if (!dropped.isEmpty()) {
      LOG.warn("Listener {} ignores unknown or disabled cipher suites: {}", listener, dropped);
    }
    if (!TlsProperties.hasCustomFactory(configs)) {
      requireReadable(configs, SslConfigs.SSL_KEYSTORE_LOCATION_CONFIG);
      requireReadable(configs, SslConfigs.SSL_TRUSTSTORE_LOCATION_CONFIG);
    }
    SslEngineFactory own = factory(configs);
    own.configure(translated);
    ApplicationCas applications = ApplicationCas.read(configs);
    SslEngineFactory stores = own;
    if (!applications.pem().isEmpty()) {
      stores = factory(configs);
      stores.configure(applications.addTo(translated, own.truststore()));
    }
    var engines =
        new KafkaEngines(
            stores,
            text(configs, SslConfigs.SSL_ENDPOINT_IDENTIFICATION_ALGORITHM_CONFIG),
            revocations);
    engines.client("", -1); // Fails on an unknown protocol, also without a key store.
    try {
      refuseRevoked(configs, stores, revocations);
      return new TlsStores(
          stores,
          new TlsSettings(listener, engines, provider(configs, stores), clientCertificate(configs)),
          new Trust(
              own,
              applications,
              text(configs, ApplicationCas.LOCATION).isBlank()
                  ? null
                  : trust(configs, own.truststore()),
              TlsProperties.hasCustomFactory(configs) || stores.truststore() == null
                  ? null
                  : trust(configs, stores.truststore())));
    } catch (GeneralSecurityException e) {
      throw new KafkaException("The key store cannot be used: " + e.getMessage(), e);
    }
  }

  /// Kafka's factory has no accessible hook for its trust manager, so its context is initialized
  /// again. Plug-ins and other providers are left as they are.
  private static void refuseRevoked(
      Map<String, ?> configs, SslEngineFactory stores, Supplier<Revocations> revocations)
      throws GeneralSecurityException {
    if (!TlsProperties.hasCustomFactory(configs)
        && configs.get(SslConfigs.SSL_SECURE_RANDOM_IMPLEMENTATION_CONFIG) == null
        && stores instanceof DefaultSslEngineFactory kafka
        && kafka.sslContext().getProvider().getName().equals("SunJSSE")
        && trust(configs, stores.truststore()).getTrustManagers()[0]
            instanceof X509ExtendedTrustManager jdk) {
      KeyStore keystore = stores.keystore();
      kafka
          .sslContext()
          .init(
              keystore == null ? null : keys(configs, keystore).getKeyManagers(),
              new TrustManager[] {new RevokingTrustManager(jdk, revocations)},
              null);
    }
  }

  /// Kafka's reader would log a stack trace, and not name the setting.
  private static void requireReadable(Map<String, ?> configs, String key) {
    String location = text(configs, key);
    try {
      if (!location.isEmpty()) {
        Utils.readFileAsString(location);
      }
    } catch (IOException _) {
      throw new ConfigException(key, location, "the file is missing or cannot be read");
    }
  }

  private static SslEngineFactory factory(Map<String, ?> configs) {
    String key = SslConfigs.SSL_ENGINE_FACTORY_CLASS_CONFIG;
    if (!(configs.get(key) instanceof Class<?> type)) {
      return new DefaultSslEngineFactory();
    }
    if (!SslEngineFactory.class.isAssignableFrom(type)) {
      throw new ConfigException(key, type.getName(), "must implement SslEngineFactory");
    }
    return Utils.newInstance(type.asSubclass(SslEngineFactory.class));
  }

  private static TlsSettings.Provider provider(Map<String, ?> configs, SslEngineFactory stores)
      throws GeneralSecurityException {
    boolean selected = TlsProperties.selectsBoringSsl(configs);
    if (TlsProperties.hasCustomFactory(configs)) {
      return new EnginesOnly("its engines come from ssl.engine.factory.class");
    }
    if (!selected && configs.get(SslConfigs.SSL_PROVIDER_CONFIG) != null) {
      return new EnginesOnly("ssl.provider is set");
    }
    if (configs.get(SslConfigs.SSL_SECURE_RANDOM_IMPLEMENTATION_CONFIG) != null) {
      return new EnginesOnly("ssl.secure.random.implementation is set");
    }
    List<List<X509Certificate>> chains = chains(stores.keystore());
    if (chains.size() != 1) {
      return new EnginesOnly("the key store has " + chains.size() + " keys");
    }
    String type = chains.getFirst().getFirst().getPublicKey().getAlgorithm();
    if (!type.equals("RSA") && !type.equals("EC")) {
      return new EnginesOnly("BoringSSL does not support " + type + " keys");
    }
    return new BoringSslAllowed(
        keys(configs, stores.keystore()), trust(configs, stores.truststore()), selected);
  }

  TlsSettings settings() {
    return settings;
  }

  /// Whether the settings or the files are others by now. Blocks for the files' time stamps.
  boolean isOutdated(Map<String, Object> configs) {
    return trust.own.shouldBeRebuilt(TlsProperties.forKafka(configs))
        || !trust.applications.equals(ApplicationCas.read(configs));
  }

  /// Whether a certificate in the stores has expired since it was read.
  boolean hasExpiredSinceRead() {
    return countExpired() > expiredWhenRead;
  }

  private long countExpired() {
    return Stream.concat(
            chains(stores.keystore()).stream().flatMap(List::stream), trusted().stream())
        .filter(it -> Certificates.expiry(it).isPresent())
        .count();
  }

  /// A sentence if a full handshake would refuse a client because a certificate has expired. An
  /// expired CA that is trusted, or that the path does not need, is no reason.
  Optional<String> expiry(List<X509Certificate> chain) {
    return chain.stream()
        .limit(trust.allCas == null ? 1 : chain.size())
        .flatMap(it -> Certificates.expiry(it).stream())
        .findFirst()
        .filter(_ -> trust.allCas == null || !trusts(chain));
  }

  /// False only if a client with this chain is known to be rejected.
  boolean trusts(List<X509Certificate> chain) {
    return trust.allCas == null || validates(trust.allCas, chain);
  }

  /// Whether there may be [ApplicationCas], and the trust store alone rejects this chain.
  boolean needsApplicationCa(List<X509Certificate> chain) {
    return trust.ownCas != null && !validates(trust.ownCas, chain);
  }

  private static boolean validates(TrustManagerFactory cas, List<X509Certificate> chain) {
    try {
      ((X509TrustManager) cas.getTrustManagers()[0])
          .checkClientTrusted(
              chain.toArray(X509Certificate[]::new),
              chain.getFirst().getPublicKey().getAlgorithm());
      return true;
    } catch (CertificateException _) {
      return false;
    }
  }

  /// The listener's certificate first, then those that vouch for it; empty where it has none.
  List<X509Certificate> chain() {
    return chains(stores.keystore()).stream().findFirst().orElse(List.of());
  }

  /// Whether any of the key store's certificates has this host.
  boolean isValidFor(String host) {
    return chains(stores.keystore()).stream()
        .anyMatch(it -> Certificates.isValidFor(it.getFirst(), host));
  }

  /// The certificates in the trust store; empty if the JDK's own is used.
  List<X509Certificate> trusted() {
    KeyStore store = stores.truststore();
    List<X509Certificate> trusted = new ArrayList<>();
    try {
      for (String alias : store == null ? List.<String>of() : Collections.list(store.aliases())) {
        if (store.getCertificate(alias) instanceof X509Certificate certificate) {
          trusted.add(certificate);
        }
      }
    } catch (KeyStoreException e) {
      throw new IllegalStateException("a trust store that was loaded", e);
    }
    return trusted;
  }

  private static List<List<X509Certificate>> chains(@Nullable KeyStore store) {
    if (store == null) {
      return List.of();
    }
    try {
      List<List<X509Certificate>> chains = new ArrayList<>();
      for (String alias : Collections.list(store.aliases())) {
        if (store.getCertificateChain(alias) instanceof Certificate[] chain) {
          chains.add(Arrays.stream(chain).map(X509Certificate.class::cast).toList());
        }
      }
      return chains;
    } catch (KeyStoreException e) {
      throw new IllegalStateException("a key store that was loaded", e);
    }
  }

  private static KeyManagerFactory keys(Map<String, ?> configs, KeyStore store)
      throws GeneralSecurityException {
    String password = text(configs, SslConfigs.SSL_KEY_PASSWORD_CONFIG);
    if (password.isEmpty()) {
      password = text(configs, SslConfigs.SSL_KEYSTORE_PASSWORD_CONFIG);
    }
    KeyManagerFactory keys =
        KeyManagerFactory.getInstance(text(configs, SslConfigs.SSL_KEYMANAGER_ALGORITHM_CONFIG));
    keys.init(store, password.toCharArray());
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

  private static List<String> list(Map<String, ?> configs, String key) {
    return configs.get(key) instanceof List<?> values
        ? values.stream().map(String::valueOf).toList()
        : List.of();
  }
}
