package io.millrace.cli.init;

import io.millrace.admin.text.Hosts;
import io.millrace.cli.init.Plan.Listener;
import io.millrace.cli.init.Plan.Node;
import io.millrace.config.InvalidConfiguration;
import io.millrace.config.NodeConfig;
import io.millrace.security.SuperUsers;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.ExitCode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;

/// Checks a plan's hosts, and each node's settings as its start will.
final class PlanCheck {
  private static final int CONNECT_TIMEOUT_MS = 3_000;

  private final Plan plan;
  private final Set<String> warnings = new LinkedHashSet<>();

  private PlanCheck(Plan plan) {
    this.plan = plan;
  }

  /// @param stored the settings of its nodes may have been corrected on the hosts
  /// @return warnings
  /// @throws CommandFailure if a node could not start or join, or if a removed one is running
  static Set<String> run(Plan plan, @Nullable Plan stored) {
    if (plan.nodes().stream().map(it -> Hosts.isLoopback(it.host())).distinct().count() > 1) {
      throw CommandFailure.usage(
          "the other hosts cannot reach a node at a loopback address",
          "name each host as the others know it");
    }
    var check = new PlanCheck(plan);
    for (Node node : plan.nodes()) {
      if (stored == null || !stored.nodes().contains(node)) {
        check.checkSettings(node);
      }
    }
    for (Node node : plan.removed()) {
      if (stored != null && stored.nodes().contains(node)) {
        check.checkStopped(node);
      }
    }
    check.checkRedundancy();
    return check.warnings;
  }

  /// A broker that the plan omits would get no new certificate or CA.
  private void checkStopped(Node node) {
    try (var socket = new Socket()) {
      var address = new InetSocketAddress(node.host(), plan.port(Listener.CLIENTS));
      socket.connect(address, CONNECT_TIMEOUT_MS);
    } catch (IOException _) {
      return;
    }
    throw CommandFailure.failed(
        plan.address(node, Listener.CLIENTS) + " still accepts connections",
        "first drain, stop and unregister the broker: see docs/operate/balance.md#remove-a-broker");
  }

  private void checkSettings(Node node) {
    Map<String, String> settings = new NodeFiles(plan, node).settings();
    NodeConfig config;
    try {
      config = NodeConfig.parse(settings);
    } catch (InvalidConfiguration e) {
      throw new CommandFailure(ExitCode.USAGE, node.host() + ": " + e.getMessage(), "", e);
    }
    warnings.addAll(config.warnings());
    if (node.controller() && !listensOn(config, plan.port(Listener.CONTROLLER))) {
      throw CommandFailure.usage(
          node.host()
              + " has no listener on port "
              + plan.port(Listener.CONTROLLER)
              + ", where the other nodes expect its controller",
          "choose the ports with --base-port instead of --set listeners");
    }
    if (node.broker() && !listensOn(config, plan.port(Listener.CLIENTS))) {
      warnings.add("the profile expects a listener on port " + plan.port(Listener.CLIENTS));
    }
    if (!node.rack().isEmpty() && node.settings().containsKey("broker.rack")) {
      warnings.add("--set broker.rack replaces the racks in HOST=RACK");
    }
    if (plan.options().secure()) {
      checkStores(node.settings());
      checkIdentities(node, config, settings);
    }
  }

  private static boolean listensOn(NodeConfig config, int port) {
    return config.listeners().all().stream().anyMatch(it -> it.port() == port);
  }

  private void checkStores(Map<String, String> given) {
    for (String store : List.of("ssl.keystore", "ssl.truststore")) {
      boolean otherFormat =
          !given.getOrDefault(store + ".type", "PEM").equals("PEM")
              || given.containsKey(store + ".password")
              || (store.equals("ssl.keystore") && given.containsKey("ssl.key.password"));
      if (given.containsKey(store + ".location")) {
        warnings.add(
            "with --set "
                + store
                + ".location, the nodes do not use the folder's file, and may reject each other or admin.pem; --ca takes your own CA");
      } else if (otherFormat) {
        throw CommandFailure.usage(
            "the folder's files are PEM without a password, which --set "
                + store
                + ".* contradicts",
            "omit the type and the passwords");
      }
    }
  }

  /// The nodes and the administrator have their rights by the names in their certificates.
  private void checkIdentities(Node node, NodeConfig config, Map<String, String> settings) {
    if (settings.getOrDefault("authorizer.class.name", "").isBlank()
        || Boolean.parseBoolean(settings.get("allow.everyone.if.no.acl.found"))
        || SuperUsers.in(settings).contains("User:ANONYMOUS")) {
      warnings.add("with these --set options, clients have access without an ACL");
      return;
    }
    if (settings.keySet().stream().anyMatch(it -> it.endsWith("principal.builder.class"))) {
      warnings.add("add the principals of node.pem and admin.pem with --set super.users");
      return;
    }
    ListenerName controller = config.listeners().controllerNames().getFirst();
    for (ListenerName name :
        node.broker()
            ? List.of(controller, config.listeners().interBroker())
            : List.of(controller)) {
      if (isAnonymous(config, name)) {
        throw CommandFailure.usage(
            "with these --set options, nodes are anonymous on the listener "
                + name.value()
                + ", and have no rights",
            "change only the clients' listener, as in listener.name.clients.ssl.client.auth=none");
      }
    }
    if (isAnonymous(config, ListenerName.normalised(Listener.CLIENTS.name()))) {
      warnings.add("the listener CLIENTS asks for no certificate, so the profile has no rights");
    }
  }

  private static boolean isAnonymous(NodeConfig config, ListenerName name) {
    Object clientAuth = config.values().ofListener(name).get("ssl.client.auth");
    return config.listeners().named(name).stream()
        .anyMatch(it ->
            it.protocol() == SecurityProtocol.PLAINTEXT
                || (it.protocol() == SecurityProtocol.SSL
                    && "none".equalsIgnoreCase(String.valueOf(clientAuth))));
  }

  private void checkRedundancy() {
    if (!plan.options().secure()) {
      warnings.add("every client that reaches these hosts has full access");
    }
    List<Node> controllers = plan.controllers();
    if (controllers.size() == 1 || plan.brokers().size() == 1) {
      warnings.add("this cluster does not survive the failure of a host; that takes three");
    } else if (plan.nodes().stream().map(Node::rack).distinct().count() > 1) {
      controllers.stream()
          .collect(Collectors.groupingBy(Node::rack, TreeMap::new, Collectors.counting()))
          .forEach((rack, count) -> {
            if (2 * count >= controllers.size()) {
              warnings.add(
                  "the cluster stops without zone %s, which has %s of %s controllers; spread them over three zones with --controllers"
                      .formatted(rack, count, controllers.size()));
            }
          });
    }
  }
}
