package io.millrace.server;

import io.millrace.config.KafkaValues;
import io.millrace.config.Listener;
import io.millrace.config.NodeConfig;
import io.millrace.network.request.Request.ListenerRole;
import io.millrace.security.ApplicationCas;
import io.millrace.security.RenewableTls;
import io.millrace.security.TlsProperties;
import io.millrace.security.certificate.Audience;
import io.millrace.security.certificate.Revocations;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads and verifies the TLS configuration of one listener. A start, `start --check` and `cert
/// check` all use it, so they agree.
public record ListenerTls(NodeConfig config, ListenerName listener) {

  private static final Logger LOG = LoggerFactory.getLogger(ListenerTls.class);

  /// Reads the stores.
  ///
  /// @throws KafkaException naming the setting or file that cannot be used
  public RenewableTls read() {
    return read(() -> Revocations.NONE);
  }

  RenewableTls read(Supplier<Revocations> revocations) {
    return new RenewableTls(
        listener.value(), connectsNodes(), settings(config.values()), revocations);
  }

  /// The host that peers compare with the certificate; empty if the listener's settings turn that
  /// off.
  String verifiedHost(List<Endpoint> advertised) {
    Object algorithm =
        settings(config.values()).get(SslConfigs.SSL_ENDPOINT_IDENTIFICATION_ALGORITHM_CONFIG);
    if (Objects.toString(algorithm, "").isEmpty()) {
      return "";
    }
    InetSocketAddress voter = config.quorumVoters().get(config.nodeId());
    if (voter != null && listener.equals(config.listeners().controllerNames().getFirst())) {
      return voter.getHostString();
    }
    return advertised.stream()
        .filter(it -> ListenerName.normalised(it.listener()).equals(listener))
        .map(Endpoint::host)
        .findFirst()
        .orElse("");
  }

  /// Whether other nodes connect to this listener now.
  boolean servesOtherNodes() {
    return hasOtherNodes()
        && (listener.equals(config.listeners().interBroker())
            || listener.equals(config.listeners().controllerNames().getFirst()));
  }

  /// Runs the trial handshakes that a start requires.
  ///
  /// @throws KafkaException with the reason why one fails
  public void verify(RenewableTls tls) {
    boolean bound = config.listeners().named(listener).isPresent();
    if (bound || !tls.chain().isEmpty()) {
      tls.requireUsable();
    }
    if (bound && connectsNodes()) {
      try {
        tls.requireMutualTrust();
      } catch (KafkaException e) {
        // Kafka requires it of the inter-broker listener only.
        if (listener.equals(config.listeners().interBroker()) && hasOtherNodes()) {
          throw e;
        }
        LOG.warn("Listener {}: {}", listener.value(), e.getMessage());
      }
    }
  }

  private boolean hasOtherNodes() {
    return !config.roles().controller()
        || config.quorumVoters().size() > 1
        || config.quorumBootstrapServers().size() > 1;
  }

  boolean connectsNodes() {
    return listener.equals(config.listeners().interBroker())
        || config.listeners().controllerNames().contains(listener);
  }

  /// Clients share the inter-broker listener if no other takes their certificates as identities.
  Audience audience() {
    if (!connectsNodes()) {
      return Audience.CLIENTS;
    }
    List<ListenerName> withCertificates =
        config.listeners().withRole(ListenerRole.BROKER).stream()
            .filter(it -> it.protocol() == SecurityProtocol.SSL)
            .map(Listener::name)
            .toList();
    return withCertificates.equals(List.of(listener)) ? Audience.BOTH : Audience.NODES;
  }

  /// The listener's settings in `values`, which may include dynamic changes.
  Map<String, ?> settings(KafkaValues values) {
    String prefix = listener.configPrefix();
    Map<String, Object> settings = new HashMap<>(values.valuesWithPrefixOverride(prefix));
    if (TlsProperties.hasCustomFactory(settings)) {
      values.originalsWithPrefix(prefix).forEach(settings::putIfAbsent);
      values.originals().forEach(settings::putIfAbsent);
    }
    settings.remove(ApplicationCas.LOCATION);
    if (!connectsNodes()
        && values.originals().get(ApplicationCas.LOCATION) instanceof String file) {
      settings.put(ApplicationCas.LOCATION, file);
    }
    // As in Kafka, SASL clients need a certificate only if the listener's own setting says so.
    String key = BrokerSecurityConfigs.SSL_CLIENT_AUTH_CONFIG;
    if (values.effectiveListenerSecurityProtocolMap().get(listener) == SecurityProtocol.SASL_SSL
        && !values.originals().containsKey(prefix + key)) {
      settings.put(key, "none");
    }
    return settings;
  }
}
