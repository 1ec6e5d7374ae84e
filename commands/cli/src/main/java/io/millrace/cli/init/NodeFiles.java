package io.millrace.cli.init;

import static java.util.stream.Collectors.joining;

import io.millrace.admin.text.Hosts;
import io.millrace.cli.init.Plan.Listener;
import io.millrace.cli.init.Plan.Node;
import io.millrace.cli.node.FirstStart;
import io.millrace.security.SuperUsers;
import io.millrace.toolkit.CommandFailure;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.ssl.SslPrincipalMapper;
import org.apache.kafka.common.utils.Utils;

/// The text of a node's `server.properties` and [FirstStart] file.
record NodeFiles(Plan plan, Node node) {
  static final String NODE = "node";
  static final String ADMIN = "admin";

  private static final int METRICS_PORT = 9404;
  private static final int MAX_PEERS = 5;

  /// @param metricsToken unused in a cluster without security
  String serverProperties(String metricsToken) {
    List<String> lines = new ArrayList<>();
    Map<String, String> overrides = new LinkedHashMap<>(node.settings());
    if (plan.options().secure()) {
      overrides.put(SuperUsers.SETTING, superUsers());
    }
    String defaults =
        identity() + listeners() + durability() + monitoring(metricsToken) + security();
    for (String line : defaults.lines().toList()) {
      String key = line.split("=", 2)[0];
      String override = overrides.remove(key);
      lines.add(override == null ? line : key + "=" + expand(override));
    }
    if (!overrides.isEmpty()) {
      lines.add("\n# From --set");
      overrides.forEach((key, value) -> lines.add(key + "=" + expand(value)));
    }
    return String.join("\n", lines) + "\n";
  }

  /// The settings in [#serverProperties], without the token.
  Map<String, String> settings() {
    var properties = new Properties();
    try {
      properties.load(new StringReader(serverProperties("token")));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new TreeMap<>(Utils.propsToStringMap(properties));
  }

  /// The nodes and the administrator are super users, whatever `--set` adds.
  private String superUsers() {
    return Stream.of(
            principals(node.settings(), plan.names().node()).stream(),
            principals(node.settings(), plan.names().admin()).stream(),
            SuperUsers.in(node.settings()).stream())
        .flatMap(Function.identity())
        .distinct()
        .collect(joining(";"));
  }

  /// The principals of a certificate with this common name, on the listeners that authenticate it.
  static List<String> principals(Map<String, String> settings, String name) {
    String key = "ssl.principal.mapping.rules";
    List<String> principals = new ArrayList<>();
    for (Listener listener : List.of(Listener.CLIENTS, Listener.CONTROLLER, Listener.NODES)) {
      String rules =
          settings.getOrDefault(
              ListenerName.normalised(listener.name()).configPrefix() + key,
              settings.getOrDefault(key, "DEFAULT"));
      try {
        principals.add("User:" + SslPrincipalMapper.fromRules(rules).getName("CN=" + name));
      } catch (IOException | IllegalArgumentException e) {
        throw CommandFailure.usage(
            key + " gives CN=" + name + " no principal: " + e.getMessage(),
            "end the rules with DEFAULT");
      }
    }
    return principals;
  }

  /// The names that the node's certificate needs.
  Set<String> hostNames() {
    Set<String> names = new LinkedHashSet<>(List.of(node.host()));
    for (String listener : settings().getOrDefault("advertised.listeners", "").split(",")) {
      if (Utils.getHost(listener.strip()) instanceof String host && !host.isEmpty()) {
        names.add(host);
      }
    }
    if (node.broker()) {
      names.addAll(plan.names().bootstrap());
    }
    return names;
  }

  String applicationCaLocation() {
    return replace(plan.options().configDir()) + "/" + FolderCas.APPLICATION_FILE;
  }

  String backupKeyLocation() {
    return replace(plan.options().configDir()) + "/" + BackupKey.FILE;
  }

  private String replace(String value) {
    return value.replace("{id}", String.valueOf(node.id())).replace("{host}", node.host());
  }

  private String expand(String value) {
    return escape(replace(value));
  }

  static String escape(String value) {
    return value.replace("\\", "\\\\").replace("\n", "\\n").replace("\r", "\\r");
  }

  private String identity() {
    return """
    # Written by `millrace cluster init` for %s.
    process.roles=%s
    node.id=%s
    %slog.dirs=/var/lib/millrace
    """
        .formatted(
            node.host(),
            node.roles(),
            node.id(),
            node.rack().isEmpty() ? "" : "broker.rack=" + node.rack() + "\n");
  }

  private String listeners() {
    List<Listener> used =
        Stream.of(Listener.values())
            .filter(it -> it == Listener.CONTROLLER || node.broker())
            .filter(it -> it != Listener.PASSWORDS || plan.options().secure())
            .toList();
    List<Listener> bound =
        used.stream().filter(it -> it != Listener.CONTROLLER || node.controller()).toList();
    return """

    listeners=%s
    advertised.listeners=%s
    listener.security.protocol.map=%s
    %scontroller.listener.names=CONTROLLER
    controller.quorum.bootstrap.servers=%s
    """
        .formatted(
            join(bound, it -> it + "://" + bindAddress(plan.port(it))),
            join(bound, it -> it + "://" + plan.address(node, it)),
            join(used, it -> it + ":" + protocol(it)),
            node.broker() ? "inter.broker.listener.name=NODES\n" : "",
            plan.addresses(plan.controllers(), Listener.CONTROLLER));
  }

  private static String join(List<Listener> listeners, Function<Listener, String> text) {
    return listeners.stream().map(text).collect(joining(","));
  }

  /// All interfaces, because a host's own name often resolves to a loopback address on that host,
  /// or to an address behind NAT.
  private String bindAddress(int port) {
    return Utils.formatAddress(Hosts.isLoopback(node.host()) ? node.host() : "", port);
  }

  private String protocol(Listener listener) {
    if (!plan.options().secure()) {
      return "PLAINTEXT";
    }
    return listener == Listener.PASSWORDS ? "SASL_SSL" : "SSL";
  }

  private String durability() {
    int replicas = plan.options().replicas();
    return """

    default.replication.factor=%s
    min.insync.replicas=%s
    auto.create.topics.enable=false
    change.consent.required=true
    balancer.mode=repair
    """
        .formatted(replicas, Math.max(1, replicas - 1));
  }

  private String monitoring(String metricsToken) {
    String listener = "\nmetrics.listener=" + bindAddress(METRICS_PORT) + "\n";
    if (!plan.options().secure()) {
      return listener;
    }
    return listener
        + """
        metrics.ssl.listener.name=%s
        metrics.bearer.auth.token=%s
        audit.log.file=/var/log/millrace/audit.log
        """
            .formatted(node.broker() ? Listener.CLIENTS : Listener.CONTROLLER, metricsToken);
  }

  private String security() {
    if (!plan.options().secure()) {
      return "";
    }
    String passwords =
        """
        listener.name.passwords.sasl.enabled.mechanisms=SCRAM-SHA-512
        listener.name.passwords.connections.max.reauth.ms=3600000
        """;
    return """

    ssl.keystore.type=PEM
    ssl.keystore.location=%1$s/%2$s.pem
    ssl.truststore.type=PEM
    ssl.truststore.location=%1$s/ca.pem
    ssl.client.auth=required
    %3$sauthorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
    super.users=
    """
        .formatted(expand(plan.options().configDir()), NODE, node.broker() ? passwords : "");
  }

  String firstStart() {
    List<Node> peers =
        (node.controller() ? plan.controllers() : plan.brokers())
            .stream().filter(it -> it.id() != node.id()).limit(MAX_PEERS).toList();
    return FirstStart.text(
        plan.clusterId(),
        plan.isInitialController(node) ? String.join(",", plan.initialControllers()) : "",
        node.replacement() ? node.host() : "",
        plan.addresses(peers, node.controller() ? Listener.CONTROLLER : Listener.NODES));
  }
}
