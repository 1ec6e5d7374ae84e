package io.millrace.console;

import io.millrace.config.ConsoleSettings;
import io.millrace.config.MetricsAddress;
import io.millrace.config.NodeConfig;
import io.millrace.console.access.AuditedActions;
import io.millrace.console.access.AuditedRefusals;
import io.millrace.console.access.NodeClients;
import io.millrace.console.access.NodeRights;
import io.millrace.console.call.ActionGuard;
import io.millrace.console.call.RefusalLog;
import io.millrace.console.call.Routes;
import io.millrace.console.call.Visitor.Rights;
import io.millrace.console.change.ChangeLog;
import io.millrace.console.change.Planners;
import io.millrace.console.change.Plans;
import io.millrace.console.change.TrashCalls;
import io.millrace.console.cluster.ClientsCall;
import io.millrace.console.cluster.ClusterCalls;
import io.millrace.console.cluster.LinksCall;
import io.millrace.console.cluster.SessionCall;
import io.millrace.console.figures.Cluster;
import io.millrace.console.group.GroupCalls;
import io.millrace.console.group.GroupWatch;
import io.millrace.console.http.ConsoleServer;
import io.millrace.console.http.ManagementCalls;
import io.millrace.console.keys.HotKeysCall;
import io.millrace.console.records.RecordCalls;
import io.millrace.console.records.RecordSettings;
import io.millrace.console.report.Reports;
import io.millrace.console.rights.AccessCall;
import io.millrace.console.signin.DevAuthenticator;
import io.millrace.console.signin.Door;
import io.millrace.console.signin.OpenDoor;
import io.millrace.console.signin.OpenIdDoor;
import io.millrace.console.signin.OpenIdSettings;
import io.millrace.console.signin.PasswordDoor;
import io.millrace.console.signin.TokenDoor;
import io.millrace.network.http.HttpServer;
import io.millrace.network.request.Request.ListenerRole;
import io.millrace.security.NodeCredentials;
import io.millrace.security.SignInObserver;
import io.millrace.server.NodeView;
import java.io.IOException;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.metadata.BrokerRegistration;
import org.jspecify.annotations.Nullable;

/// The console of one node, from its start to its end.
///
/// While nobody looks it is a listening socket. The first browser loads the rest.
public final class WebConsole implements AutoCloseable {

  private static final Set<String> LOOPBACK = Set.of("127.0.0.1", "::1", "localhost");

  private final HttpServer server;
  private final NodeClients clients;

  private WebConsole(HttpServer server, NodeClients clients) {
    this.server = server;
    this.clients = clients;
  }

  /// How visitors get in without a password.
  ///
  /// @param token what the printed link ends with
  /// @param user whom it stands for
  public record Token(String token, KafkaPrincipal user) {

    /// A new one that nobody guesses.
    public static Token of(KafkaPrincipal user) {
      return new Token(TokenDoor.newToken(), user);
    }
  }

  /// Opens the console where `console.listener` says.
  ///
  /// @param version of Millrace, asked for when somebody looks
  /// @param token null where users sign in by password, or need not
  /// @throws IOException saying why it cannot be served there
  public static WebConsole open(NodeView node, Supplier<String> version, @Nullable Token token)
      throws IOException {
    ConsoleSettings settings = node.config().console();
    MetricsAddress address =
        settings.listener().orElseThrow(() -> new IOException("no address is configured for it"));
    Door door = door(node, settings, address, token);
    RecordSettings records = recordSettings(node.config());
    NodeClients clients = new NodeClients(node);
    boolean withMetrics = settings.listener().equals(node.config().metrics());
    RefusalLog refusals = new AuditedRefusals(node);
    HttpServer server =
        ConsoleServer.open(
            new ConsoleServer.Setup(
                address.host(),
                address.port(),
                LOOPBACK.contains(address.host()) ? null : node.certificates().orElse(null),
                names(node),
                door,
                () -> routes(node, clients, records, version.get(), door.way()),
                () -> node.httpRoutes(withMetrics),
                refusals,
                node.config().roles().broker()
                    ? new ManagementCalls(node.operations(), !records.masks().isEmpty(), refusals)
                    : null));
    return new WebConsole(server, clients);
  }

  /// Validates the settings without a running node, if the console is enabled.
  ///
  /// @throws IOException with the reason why [#open] would fail
  public static void check(NodeConfig config) throws IOException {
    Optional<MetricsAddress> address = config.console().listener();
    if (address.isPresent()) {
      var _ = openId(config);
      var _ = recordSettings(config);
      requireEncryption(
          address.get(),
          config.listeners().withRole(ListenerRole.BROKER).stream()
              .anyMatch(it ->
                  it.protocol() == SecurityProtocol.SSL
                      || it.protocol() == SecurityProtocol.SASL_SSL));
    }
  }

  private static Door door(
      NodeView node, ConsoleSettings settings, MetricsAddress address, @Nullable Token token)
      throws IOException {
    Rights rights = new NodeRights(node);
    SignInObserver observer =
        node.audit().map(SignInObserver.class::cast).orElse(SignInObserver.NONE);
    PasswordDoor passwords =
        new PasswordDoor(() -> node.image().scram(), settings.readOnly(), rights, observer);
    if (token != null) {
      var link = new TokenDoor(token.token(), token.user(), settings.readOnly(), rights);
      return isOpen(node) ? link : new DevAuthenticator(link, passwords);
    }
    boolean local = LOOPBACK.contains(address.host());
    Optional<OpenIdSettings> openId = openId(node.config());
    if (local && openId.isEmpty() && node.rights().plugin().isEmpty() && isOpen(node)) {
      return new OpenDoor(settings.readOnly(), rights);
    }
    requireEncryption(address, node.certificates().isPresent());
    return openId.isPresent() ? new OpenIdDoor(openId.get(), passwords, observer) : passwords;
  }

  private static void requireEncryption(MetricsAddress address, boolean hasTls) throws IOException {
    if (!hasTls && !LOOPBACK.contains(address.host())) {
      throw new IOException(
          "passwords would go over the network in clear text. Enable TLS on a client"
              + " listener, or serve the console on 127.0.0.1");
    }
  }

  private static Optional<OpenIdSettings> openId(NodeConfig config) throws IOException {
    try {
      return OpenIdSettings.of(config.values().originals(), userClaim(config));
    } catch (IllegalArgumentException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /// The claim that names users at the first listener with OAUTHBEARER: their ACLs have these
  /// names.
  private static String userClaim(NodeConfig config) {
    String key = SaslConfigs.SASL_OAUTHBEARER_SUB_CLAIM_NAME;
    for (var listener : config.listeners().withRole(ListenerRole.BROKER)) {
      Map<String, Object> values =
          config.values().valuesWithPrefixOverride(listener.name().configPrefix());
      if (NodeCredentials.isNeeded(listener.protocol())
          && values.get(BrokerSecurityConfigs.SASL_ENABLED_MECHANISMS_CONFIG)
              instanceof List<?> enabled
          && enabled.contains("OAUTHBEARER")) {
        return String.valueOf(values.getOrDefault("oauthbearer." + key, values.get(key)));
      }
    }
    return config.values().getString(key);
  }

  /// Whether clients need no password either.
  private static boolean isOpen(NodeView node) {
    return node.config().listeners().withRole(ListenerRole.BROKER).stream()
        .allMatch(listener -> listener.protocol() == SecurityProtocol.PLAINTEXT);
  }

  /// Read at the start, since a rule that hides nothing must not go unnoticed.
  private static RecordSettings recordSettings(NodeConfig config) throws IOException {
    try {
      return RecordSettings.of(config.values().originals());
    } catch (IllegalArgumentException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /// All calls, one line for each kind.
  static Routes routes(
      NodeView node, NodeClients clients, RecordSettings records, String version, String signIn) {
    Reports reports = new Reports(node);
    Cluster cluster = new Cluster(node, reports);
    SessionCall session = new SessionCall(node, version, signIn);
    Routes routes = new Routes();
    routes.get(
        "session",
        call -> {
          // A page is being opened, and its figures are asked for next.
          cluster.prefetch();
          session.handle(call);
        });
    GroupWatch watch = new GroupWatch(node, clients, reports, cluster);
    GroupCalls groups = new GroupCalls(watch, topic -> !records.masks().in(topic).key().isNone());
    groups.addTo(routes);
    routes
        .get("clients", new ClientsCall(node))
        .get("links", new LinksCall(node, cluster))
        .get("access", new AccessCall(node))
        .get("topic/keys", new HotKeysCall(clients, records.masks()));
    Plans.addTo(routes);
    new TrashCalls(node, !records.masks().isEmpty()).addTo(routes);
    var guard = new ActionGuard(new AuditedActions(node));
    Planners.addTo(routes, node, clients, watch);
    ChangeLog changes = new ChangeLog(node, clients, reports);
    routes.get("changes", changes::answer);
    var recordCalls = new RecordCalls(clients, records, guard);
    recordCalls.addTo(routes);
    ClusterCalls.addTo(
        routes, node, clients, reports, cluster, groups, recordCalls, changes::today);
    return routes;
  }

  /// What the node advertises, and what the configuration lists.
  private static Supplier<Collection<String>> names(NodeView node) {
    return () -> {
      Set<String> names = new HashSet<>();
      node.config().console().hostNames().forEach(name -> names.add(name.toLowerCase(Locale.ROOT)));
      BrokerRegistration self = node.image().cluster().broker(node.config().nodeId());
      if (self != null) {
        self.listeners()
            .values()
            .forEach(endpoint -> names.add(endpoint.host().toLowerCase(Locale.ROOT)));
      }
      return names;
    };
  }

  public int port() {
    return server.port();
  }

  @Override
  public void close() {
    server.close();
    clients.close();
  }
}
