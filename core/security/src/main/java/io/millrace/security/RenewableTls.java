package io.millrace.security;

import io.millrace.runtime.TlsSettings;
import io.millrace.security.certificate.Certificates;
import io.millrace.security.certificate.Revocations;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// How one listener encrypts. Its certificates change while it runs: where the settings name
/// others, or the files have changed. What cannot be used changes nothing.
///
/// Any thread. Reading blocks, [#get] does not.
public final class RenewableTls implements Supplier<TlsSettings> {

  private static final Logger LOG = LoggerFactory.getLogger(RenewableTls.class);

  private final String listener;
  private final boolean ofNodes;
  private final Supplier<Revocations> revocations;
  private volatile TlsStores stores;
  private volatile String advertisedHost = "";

  /// Why the last try changed nothing, so that the log tells of it once.
  private volatile @Nullable String refusal;

  /// @param listener its name
  /// @param ofNodes whether other nodes use it
  /// @param configs of the listener: what has `listener.name.<name>.` in front counts before what
  ///   has not
  /// @throws KafkaException naming the setting or file that cannot be used
  public RenewableTls(String listener, boolean ofNodes, Map<String, ?> configs) {
    this(listener, ofNodes, configs, () -> Revocations.NONE);
  }

  /// The same for a listener that refuses revoked certificates.
  public RenewableTls(
      String listener, boolean ofNodes, Map<String, ?> configs, Supplier<Revocations> revocations) {
    this.revocations = revocations;
    this.listener = listener;
    this.ofNodes = ofNodes;
    this.stores = TlsStores.read(listener, ofTls(configs), revocations);
  }

  /// Sets the host that peers compare with the certificate.
  public void advertise(String host) {
    advertisedHost = host;
  }

  /// A sentence if the certificate lacks the advertised host.
  public Optional<String> hostMismatch() {
    return chain().stream()
        .findFirst()
        .filter(_ -> !advertisedHost.isEmpty() && !stores.isValidFor(advertisedHost))
        .map(it ->
            "%s is not valid for the advertised host %s, only for %s"
                .formatted(Certificates.describe(it), advertisedHost, Certificates.hosts(it)));
  }

  /// Why the current files are not in use.
  public Optional<String> refusal() {
    return Optional.ofNullable(refusal);
  }

  /// The certificates in the trust store.
  public List<X509Certificate> trusted() {
    return stores.trusted();
  }

  /// The listener's certificate, followed by its issuers; empty if there is no key store.
  public List<X509Certificate> chain() {
    return stores.chain();
  }

  TlsStores stores() {
    return stores;
  }

  /// Runs a trial handshake with a client that trusts the certificate.
  ///
  /// @throws KafkaException with the reason why it fails
  public void requireUsable() {
    TlsTrials.requireUsable(stores);
  }

  /// Runs a trial handshake between two nodes that both have this configuration.
  ///
  /// @throws KafkaException with the reason why it fails
  public void requireMutualTrust() {
    TlsTrials.requireConnection(
        get(), get(), "nodes with this key store and trust store could not connect to each other");
  }

  /// Nothing else makes certificates outdated. A plug-in may read any setting.
  private static Map<String, Object> ofTls(Map<String, ?> configs) {
    Map<String, Object> settings = new HashMap<>(configs);
    if (!TlsProperties.hasCustomFactory(configs)) {
      settings.keySet().removeIf(key -> !key.startsWith("ssl."));
    }
    return settings;
  }

  @Override
  public TlsSettings get() {
    return stores.settings();
  }

  /// Tries settings without effect.
  ///
  /// @throws KafkaException saying why they could not be used
  public void check(Map<String, ?> configs) {
    successor(ofTls(configs));
  }

  /// Uses the certificates of `configs` for new connections, where they are others than before. The
  /// log tells what has become of them.
  public synchronized void renew(Map<String, ?> configs) {
    try {
      TlsStores next = successor(ofTls(configs));
      if (next != stores) {
        stores = next;
        LOG.info(
            "New connections to listener {} use a new certificate: {}",
            listener,
            describe(next.chain()));
      }
      refusal = null;
    } catch (KafkaException | IllegalArgumentException e) {
      String reason = reason(e);
      if (!reason.equals(refusal)) {
        LOG.error(
            "The new certificates of listener {} cannot be used, the former ones stay: {}",
            listener,
            reason);
        refusal = reason;
      }
    }
  }

  private TlsStores successor(Map<String, Object> configs) {
    TlsStores last = stores;
    if (!last.isOutdated(configs)) {
      return last;
    }
    TlsStores next = TlsStores.read(listener, configs, revocations);
    new CertificateChange(last, next, configs, advertisedHost, revocations.get()).check(ofNodes);
    return next;
  }

  private static String describe(List<X509Certificate> chain) {
    return chain.isEmpty()
        ? "no certificate"
        : "the certificate of "
            + chain.getFirst().getSubjectX500Principal()
            + ", valid until "
            + chain.getFirst().getNotAfter().toInstant();
  }

  /// What went wrong, and with which file: Kafka's messages have one of these each.
  public static String reason(Throwable failure) {
    StringBuilder text = new StringBuilder(String.valueOf(failure.getMessage()));
    for (Throwable cause = failure.getCause(); cause != null; cause = cause.getCause()) {
      String more = cause.getMessage();
      if (more != null && text.indexOf(more) < 0) {
        text.append(": ").append(more);
      }
    }
    return text.toString();
  }
}
