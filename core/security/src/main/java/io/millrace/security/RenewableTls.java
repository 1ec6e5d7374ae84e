package io.millrace.security;

import io.millrace.runtime.TlsSettings;
import io.millrace.security.certificate.CertificatePaths;
import io.millrace.security.certificate.Certificates;
import io.millrace.security.certificate.Revocations;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLSession;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigException;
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

  /// New files that are usable, but conflict with those in use.
  private volatile @Nullable TlsStores onTrial;

  /// One instance, because the network keeps a context for each.
  private final Supplier<TlsSettings> trialSettings = this::trialOrCurrent;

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

  public String listener() {
    return listener;
  }

  /// A sentence if the client's certificate has expired, which a resumed session does not check.
  Optional<String> expiry(SSLSession session) {
    return stores.expiry(Certificates.ofPeer(session));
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
                .formatted(
                    Certificates.describe(it), advertisedHost, Certificates.describeHosts(it)));
  }

  /// The listener's certificate and its issuers, also those that are only in the trust store.
  public List<X509Certificate> path() {
    List<X509Certificate> chain = chain();
    return chain.isEmpty() ? chain : paths().of(chain.getFirst());
  }

  /// The same with all other certificates of those issuers.
  public List<X509Certificate> withIssuers() {
    List<X509Certificate> chain = chain();
    return chain.isEmpty() ? chain : paths().withIssuers(chain.getFirst());
  }

  private CertificatePaths paths() {
    return CertificatePaths.among(Stream.concat(chain().stream(), trusted().stream()).toList());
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
    Map<String, Object> settings = ofTls(configs);
    if (stores.isOutdated(settings)) {
      CertificateChange change = change(read(settings), settings);
      change.check(ofNodes);
      change.checkOtherNodes(ofNodes);
    }
  }

  /// Uses the certificates of `configs` for new connections, where they are others than before. The
  /// log tells what has become of them.
  public synchronized void renew(Map<String, ?> configs) {
    TlsStores tried = onTrial;
    onTrial = null;
    try {
      Map<String, Object> settings = ofTls(configs);
      if (stores.isOutdated(settings)) {
        CertificateChange change =
            change(tried == null || tried.isOutdated(settings) ? read(settings) : tried, settings);
        change.check(ofNodes);
        try {
          change.checkOtherNodes(ofNodes);
        } catch (ConfigException e) {
          onTrial = change.suitsTrial() ? change.after() : null;
          throw e;
        }
        use(change.after());
      } else if (stores.hasExpiredSinceRead()) {
        // New engines resume none of the sessions that peers have begun with that certificate.
        stores = read(settings);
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

  private TlsStores read(Map<String, Object> configs) {
    return TlsStores.read(listener, configs, revocations);
  }

  private CertificateChange change(TlsStores next, Map<String, Object> configs) {
    return new CertificateChange(stores, next, configs, advertisedHost, revocations.get());
  }

  private void use(TlsStores next) {
    stores = next;
    LOG.info(
        "New connections to listener {} use a new certificate: {}",
        listener,
        describe(next.chain()));
  }

  /// The new files that [#renew] has refused only because other nodes might; null without such.
  public @Nullable Supplier<TlsSettings> onTrial() {
    return onTrial == null ? null : trialSettings;
  }

  private TlsSettings trialOrCurrent() {
    return onTrial instanceof TlsStores next ? next.settings() : get();
  }

  /// Whether both listeners have the same certificates [#onTrial].
  public boolean hasSameOnTrial(RenewableTls other) {
    return onTrial instanceof TlsStores one
        && other.onTrial instanceof TlsStores two
        && one.chain().equals(two.chain())
        && Set.copyOf(one.trusted()).equals(Set.copyOf(two.trusted()));
  }

  /// Uses the files [#onTrial], because the other nodes accept them.
  public synchronized void passTrial() {
    if (onTrial instanceof TlsStores next) {
      use(next);
      onTrial = null;
      refusal = null;
    }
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
