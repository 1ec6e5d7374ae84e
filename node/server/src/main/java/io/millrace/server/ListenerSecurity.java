package io.millrace.server;

import io.millrace.admin.credential.CertificateStatus.Finding;
import io.millrace.config.KafkaValues;
import io.millrace.config.Listener;
import io.millrace.config.NodeConfig;
import io.millrace.metadata.identity.CertificateId;
import io.millrace.metadata.image.ImageListener;
import io.millrace.network.request.Request.ListenerRole;
import io.millrace.peer.ClusterPeers;
import io.millrace.peer.PeerCredentials;
import io.millrace.peer.Peers;
import io.millrace.runtime.Disk;
import io.millrace.runtime.TlsSettings;
import io.millrace.runtime.World;
import io.millrace.security.Authentication;
import io.millrace.security.ClientListener;
import io.millrace.security.LoginCredentials;
import io.millrace.security.LoginQueue;
import io.millrace.security.NodeCredentials;
import io.millrace.security.RenewableTls;
import io.millrace.security.SaslListener;
import io.millrace.security.SaslMechanisms;
import io.millrace.security.SuperUsers;
import io.millrace.security.certificate.CrlFile;
import io.millrace.security.certificate.Revocations;
import io.millrace.server.certificate.CertificateChecks;
import io.millrace.server.certificate.NodeRevocations;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCache;
import org.apache.kafka.metadata.publisher.ScramPublisher;
import org.apache.kafka.network.SocketServerConfigs;
import org.apache.kafka.security.CredentialProvider;
import org.apache.kafka.security.DelegationTokenManager;
import org.apache.kafka.server.config.DelegationTokenManagerConfigs;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// How each listener is secured, of this node and of those that it connects to.
public final class ListenerSecurity {

  private static final Logger LOG = LoggerFactory.getLogger(ListenerSecurity.class);

  private final NodeConfig config;
  private final Supplier<Revocations> revocations;
  private final Supplier<Revocations> clientRevocations;
  private final Map<ListenerName, SecurityProtocol> protocols;
  private final Map<ListenerName, RenewableTls> known = new LinkedHashMap<>();
  private final CredentialProvider users =
      new CredentialProvider(
          ScramMechanism.mechanismNames(),
          new DelegationTokenCache(ScramMechanism.mechanismNames()));

  private final List<ClientListener> clientListeners = new ArrayList<>();
  private final List<SaslMechanisms> signIns = new ArrayList<>();
  private final List<LoginCredentials> logins = new ArrayList<>();

  ListenerSecurity(
      NodeConfig config,
      Supplier<Revocations> revocations,
      Supplier<Revocations> clientRevocations) {
    this.clientRevocations = clientRevocations;
    this.revocations = revocations;
    this.config = config;
    this.protocols = config.values().effectiveListenerSecurityProtocolMap();
  }

  /// Opens the stores, JAAS configurations and classes that a start would open for the listeners,
  /// and runs the same trial handshakes. Binds no port.
  ///
  /// @return the problems of the certificates that do not prevent a start
  /// @throws NodeStartException as a start would
  public static List<Finding> check(NodeConfig config, Disk disk, long nowMs)
      throws NodeStartException {
    ListenerSecurity security =
        new ListenerSecurity(config, () -> Revocations.NONE, () -> Revocations.NONE);
    try {
      security.tls(config.listeners().controllerNames().getFirst());
      security.tls(config.listeners().interBroker());
      for (Listener listener : config.listeners().all()) {
        security.tls(listener.name());
        security.authentication(listener.name());
        security.sasl(listener.name(), () -> Runnable::run);
      }
      CrlFile crl = NodeRevocations.crlFile(disk, config);
      if (crl != null) {
        crl.reload(security.listeners().stream().flatMap(it -> it.trusted().stream()).toList());
      }
      return security.checks(Node.hostName(config), crl, Set::of).findings(nowMs);
    } catch (KafkaException | IllegalArgumentException | SecurityException e) {
      throw new NodeStartException(RenewableTls.reason(e), e);
    } finally {
      security.close();
    }
  }

  private Map<String, ?> settings(ListenerName listener) {
    return config.values().ofListener(listener);
  }

  private boolean isOfNodes(ListenerName listener) {
    return new ListenerTls(config, listener).connectsNodes();
  }

  /// Null for a listener without TLS.
  ///
  /// @throws NodeStartException when its certificates cannot be used
  @Nullable Supplier<TlsSettings> tls(ListenerName listener) throws NodeStartException {
    SecurityProtocol protocol = protocols.get(listener);
    if (protocol != SecurityProtocol.SSL && protocol != SecurityProtocol.SASL_SSL) {
      return null;
    }
    RenewableTls read = known.get(listener);
    if (read == null) {
      try {
        ListenerTls configured = new ListenerTls(config, listener);
        read = configured.read(configured.connectsNodes() ? revocations : clientRevocations);
        configured.verify(read);
      } catch (KafkaException | IllegalArgumentException e) {
        throw new NodeStartException(
            "Listener "
                + listener.value()
                + " cannot use TLS: "
                + RenewableTls.reason(e)
                + ". Correct the properties ssl.*, or "
                + listener.configPrefix()
                + "ssl.* for this listener only.",
            e);
      }
      known.put(listener, read);
    }
    return read;
  }

  /// The certificates that clients see; empty where no listener of theirs has any. Nodes may have a
  /// listener of their own, with other ones.
  Optional<Supplier<TlsSettings>> ofClients() {
    return config.listeners().withRole(ListenerRole.BROKER).stream()
        .map(Listener::name)
        .filter(known::containsKey)
        .min(Comparator.comparing(this::isOfNodes))
        .map(known::get);
  }

  /// The chain and the trusted certificates with which this node connects to brokers.
  List<X509Certificate> interBrokerCertificates() {
    RenewableTls tls = known.get(config.listeners().interBroker());
    return tls == null
        ? List.of()
        : Stream.concat(tls.chain().stream(), tls.trusted().stream()).toList();
  }

  Collection<RenewableTls> listeners() {
    return known.values();
  }

  /// Tells each listener its advertised host, and returns the checks of their certificates.
  CertificateChecks checks(
      String hostName, @Nullable CrlFile crl, Supplier<Set<CertificateId>> copied) {
    List<Endpoint> advertised =
        new ArrayList<>(config.listeners().advertisedBroker(Map.of(), hostName));
    advertised.addAll(config.listeners().advertisedController(Map.of(), hostName));
    List<RenewableTls> betweenNodes = new ArrayList<>();
    known.forEach((name, tls) -> {
      var listener = new ListenerTls(config, name);
      tls.advertise(listener.verifiedHost(advertised));
      if (listener.servesOtherNodes()) {
        betweenNodes.add(tls);
      }
    });
    return new CertificateChecks(known.values(), betweenNodes, crl, revocations, copied);
  }

  boolean hasTls() {
    return !known.isEmpty();
  }

  /// Tries the certificates that `proposed` names, without effect. Blocks.
  ///
  /// @throws ConfigException where they cannot be used
  void checkCertificates(KafkaValues proposed) {
    known.forEach((listener, tls) -> {
      try {
        tls.check(tlsSettings(proposed, listener));
      } catch (KafkaException | IllegalArgumentException e) {
        throw new ConfigException(
            "The certificates of listener "
                + listener.value()
                + " cannot be used: "
                + RenewableTls.reason(e));
      }
    });
  }

  /// Uses the certificates that `values` names for new connections. Blocks.
  void renewCertificates(KafkaValues values) {
    known.forEach((listener, tls) -> tls.renew(tlsSettings(values, listener)));
  }

  private Map<String, ?> tlsSettings(KafkaValues values, ListenerName listener) {
    return new ListenerTls(config, listener).settings(values);
  }

  /// How the clients of a listener sign in; null where they need not.
  ///
  /// @throws NodeStartException when they could not
  @Nullable SaslListener sasl(ListenerName listener, World world) throws NodeStartException {
    return sasl(listener, () -> world.dedicatedLoop("sign-in"));
  }

  private @Nullable SaslListener sasl(ListenerName listener, Supplier<Executor> blocking)
      throws NodeStartException {
    if (!NodeCredentials.isNeeded(protocols.get(listener))) {
      return null;
    }
    try {
      SaslMechanisms mechanisms = new SaslMechanisms(listener, settings(listener), users);
      signIns.add(mechanisms);
      return new SaslListener(
          mechanisms,
          new LoginQueue(mechanisms.blocks() ? blocking.get() : Runnable::run),
          config.values().getInt(SocketServerConfigs.FAILED_AUTHENTICATION_DELAY_MS_CONFIG),
          config.values().getInt(BrokerSecurityConfigs.SASL_SERVER_MAX_RECEIVE_SIZE_CONFIG));
    } catch (ConfigException e) {
      throw new NodeStartException(
          "Clients could not authenticate at the listener "
              + listener.value()
              + ": "
              + e.getMessage(),
          e);
    }
  }

  /// Nobody signs in any more.
  void close() {
    for (SaslMechanisms mechanisms : signIns) {
      mechanisms.close();
    }
    logins.forEach(LoginCredentials::close);
  }

  /// Follows the users and delegation tokens that the cluster's metadata has.
  ///
  /// @param ofController the tokens that the controller knows; null where there is none here
  /// @param onFault told where that fails: nobody could sign in as the metadata says
  ImageListener userFollower(
      @Nullable DelegationTokenCache ofController, BiConsumer<String, Throwable> onFault) {
    ScramPublisher publisher =
        new ScramPublisher(
            config.nodeId(),
            (message, cause) -> {
              RuntimeException fault = new IllegalStateException(message, cause);
              onFault.accept(
                  "Cannot apply the users' credentials from the metadata: " + message, fault);
              return fault;
            },
            "broker",
            users);
    TokenFollower tokens =
        new TokenFollower(
            new DelegationTokenManager(
                new DelegationTokenManagerConfigs(config.values()), users.tokenCache),
            ofController == null
                ? List.of(users.tokenCache)
                : List.of(users.tokenCache, ofController));
    return (delta, image, manifest) -> {
      publisher.onMetadataUpdate(delta, image, manifest);
      tokens.onImage(delta, image, manifest);
    };
  }

  /// Who the clients of a listener are.
  Authentication authentication(ListenerName listener) {
    return Authentication.of(
        protocols.getOrDefault(listener, SecurityProtocol.PLAINTEXT), settings(listener));
  }

  /// The authentication of a listener that is being bound.
  Authentication bind(Listener listener) throws NodeStartException {
    ListenerName name = listener.name();
    RenewableTls tls = tls(name) instanceof RenewableTls renewable ? renewable : null;
    Authentication authentication = authentication(name).verifiedBy(tls);
    if (listener.role() != ListenerRole.BROKER) {
      return authentication;
    }

    var clients =
        new ClientListener(
            name.value(),
            listener.protocol(),
            settings(name).get(BrokerSecurityConfigs.SASL_ENABLED_MECHANISMS_CONFIG)
                    instanceof List<?> enabled
                ? enabled
                : List.of(),
            Set.copyOf(SuperUsers.in(config.values().originals())),
            tls);
    clientListeners.add(clients);
    return authentication.at(clients);
  }

  /// The broker's bound listeners.
  List<ClientListener> clientListeners() {
    return List.copyOf(clientListeners);
  }

  /// The ways to other nodes.
  ///
  /// @throws NodeStartException when the certificates or credentials for them cannot be used
  ClusterPeers peers(World world) throws NodeStartException {
    List<ListenerName> names = config.listeners().controllerNames();
    List<Peers> quorum = new ArrayList<>();
    quorum.add(peers(world, names.getFirst(), controllerCredentials(names.getFirst())));
    for (ListenerName later : names.subList(1, names.size())) {
      laterWay(world, later).ifPresent(quorum::add);
    }
    ListenerName brokers = config.listeners().interBroker();
    return new ClusterPeers(
        List.copyOf(quorum),
        peers(
            world,
            brokers,
            config.roles().broker() && NodeCredentials.isNeeded(protocols.get(brokers))
                ? NodeCredentials.ofBroker(brokers, settings(brokers))
                : null));
  }

  private @Nullable PeerCredentials controllerCredentials(ListenerName listener) {
    return NodeCredentials.isNeeded(protocols.get(listener))
        ? NodeCredentials.ofController(listener, settings(listener))
        : null;
  }

  /// The way to a controller listener behind the first. A start does not depend on it, so it needs
  /// no valid settings and asks no identity provider.
  private Optional<Peers> laterWay(World world, ListenerName listener) {
    try {
      PeerCredentials credentials = controllerCredentials(listener);
      return credentials instanceof LoginCredentials
          ? Optional.empty()
          : Optional.of(peers(world, listener, credentials));
    } catch (ConfigException | NodeStartException unusable) {
      LOG.info(
          "This node will not reach other controllers by the listener {}: {}",
          listener.value(),
          unusable.getMessage());
      return Optional.empty();
    }
  }

  private Peers peers(World world, ListenerName listener, @Nullable PeerCredentials credentials)
      throws NodeStartException {
    if (credentials instanceof LoginCredentials login) {
      try {
        login.logIn(world.dedicatedLoop("sign-in-to-" + listener.value()));
        logins.add(login);
      } catch (ConfigException e) {
        throw new NodeStartException(
            "This node could not authenticate to other nodes at the listener "
                + listener.value()
                + ", since "
                + e.getMessage(),
            e);
      }
    }
    return new Peers(world, listener.value(), tls(listener), credentials);
  }
}
