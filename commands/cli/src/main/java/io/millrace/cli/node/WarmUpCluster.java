package io.millrace.cli.node;

import io.millrace.cli.environment.ScramUser;
import io.millrace.config.InvalidConfiguration;
import io.millrace.config.Listener;
import io.millrace.config.NodeConfig;
import io.millrace.network.request.Request.ListenerRole;
import io.millrace.server.FormatOptions;
import io.millrace.server.Node;
import io.millrace.server.NodeStartException;
import io.millrace.toolkit.cert.Authority;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;

/// Two temporary brokers in this process, on loopback ports. They share only compiled code with the
/// real node.
///
/// They use its security protocols, with a random password and a certificate of their own. Where it
/// has PLAINTEXT they use SASL, or any local user could reconfigure a broker in this process. They
/// load none of its plug-ins, and contact none of its identity providers.
final class WarmUpCluster implements AutoCloseable {
  static final int BROKERS = 2;

  private static final String USER = "warm-up";
  private static final String SCRAM = "SCRAM-SHA-512";

  private final NodeConfig real;
  private final Listener realClients;
  private final SecurityProtocol clientProtocol;
  private final SecurityProtocol nodeProtocol;
  private final String clusterId = Uuid.randomUuid().toString();
  private final String password = Uuid.randomUuid().toString();
  private final Map<String, String> tls = new HashMap<>();
  private final List<Node> nodes = new ArrayList<>();
  private final TemporaryDirectory directory;

  WarmUpCluster(NodeConfig real) throws IOException {
    this.real = real;
    Listener interBroker = real.listeners().named(real.listeners().interBroker()).orElseThrow();
    realClients =
        real.listeners().withRole(ListenerRole.BROKER).stream()
            .filter(listener -> !listener.equals(interBroker))
            .max((a, b) -> Boolean.compare(hasTls(a.protocol()), hasTls(b.protocol())))
            .orElse(interBroker);
    clientProtocol = authenticated(realClients.protocol());
    nodeProtocol = authenticated(interBroker.protocol());
    directory = TemporaryDirectory.create("millrace-warm-up-");
  }

  private static boolean hasTls(SecurityProtocol protocol) {
    return protocol == SecurityProtocol.SSL || protocol == SecurityProtocol.SASL_SSL;
  }

  private static SecurityProtocol authenticated(SecurityProtocol protocol) {
    return protocol == SecurityProtocol.PLAINTEXT ? SecurityProtocol.SASL_PLAINTEXT : protocol;
  }

  boolean isComplete() {
    return nodes.size() == BROKERS;
  }

  /// The first one is also the controller.
  void startBroker()
      throws IOException, InvalidConfiguration, NodeStartException, InterruptedException {
    boolean joins = !nodes.isEmpty();
    if (!joins && (hasTls(clientProtocol) || hasTls(nodeProtocol))) {
      issueCertificate();
    }
    var format =
        new FormatOptions(
            clusterId,
            null,
            joins,
            Map.of(),
            null,
            joins ? List.of() : List.of(FirstUsers.of(new ScramUser(SCRAM, USER, password))));
    nodes.add(Node.start(NodeConfig.parse(nodeConfig(nodes.size() + 1)), format));
    if (!nodes.getLast().awaitReady()) {
      throw new IOException("a temporary broker in " + directory.path() + " did not start");
    }
  }

  private void issueCertificate() {
    var authority = new Authority(directory.path());
    authority.create(USER);
    Path key = authority.issue("node", List.of("127.0.0.1"), 1);
    tls.put("ssl.keystore.type", "PEM");
    tls.put("ssl.keystore.location", key.toString());
    tls.put("ssl.truststore.type", "PEM");
    tls.put("ssl.truststore.location", authority.certificate().toString());
    for (String setting : List.of("ssl.provider", "ssl.enabled.protocols")) {
      tls.compute(setting, (_, _) -> real.properties().get(setting));
    }
  }

  private Map<String, String> nodeConfig(int id) {
    Map<String, String> config = new HashMap<>(tls);
    String listeners = "CLIENTS://127.0.0.1:0,NODES://127.0.0.1:0";
    config.put("node.id", Integer.toString(id));
    config.put("log.dirs", directory.path().resolve("node-" + id).toString());
    config.put("process.roles", id == 1 ? "broker,controller" : "broker");
    config.put("listeners", id == 1 ? listeners + ",CONTROLLER://127.0.0.1:0" : listeners);
    if (id > 1) {
      config.put("controller.quorum.bootstrap.servers", address("CONTROLLER"));
    }
    config.put("controller.listener.names", "CONTROLLER");
    config.put("inter.broker.listener.name", "NODES");
    config.put(
        "listener.security.protocol.map",
        "CLIENTS:%s,NODES:%s,CONTROLLER:%2$s".formatted(clientProtocol, nodeProtocol));
    config.put("ssl.client.auth", "required");
    config.put("sasl.enabled.mechanisms", "PLAIN");
    config.put("sasl.mechanism.inter.broker.protocol", "PLAIN");
    config.put("sasl.mechanism.controller.protocol", "PLAIN");
    String login = login(PlainLoginModule.class, " user_%s=\"%s\"".formatted(USER, password));
    for (String listener : List.of("clients", "nodes", "controller")) {
      config.put("listener.name." + listener + ".plain.sasl.jaas.config", login);
    }
    if (usesScram()) {
      config.put("listener.name.clients.sasl.enabled.mechanisms", SCRAM);
    }
    if (!real.properties().getOrDefault("authorizer.class.name", "").isBlank()) {
      config.put("authorizer.class.name", StandardAuthorizer.class.getName());
      config.put("allow.everyone.if.no.acl.found", "true");
    }
    config.put("offsets.topic.num.partitions", Integer.toString(BROKERS));
    config.put("offsets.topic.replication.factor", Integer.toString(BROKERS));
    config.put("group.initial.rebalance.delay.ms", "0");
    return config;
  }

  Map<String, Object> clientConfig() {
    Map<String, Object> config = new HashMap<>(tls);
    config.put("bootstrap.servers", address("CLIENTS"));
    config.put("metric.reporters", "");
    config.put("security.protocol", clientProtocol.name());
    config.put("sasl.mechanism", usesScram() ? SCRAM : "PLAIN");
    config.put(
        "sasl.jaas.config",
        login(usesScram() ? ScramLoginModule.class : PlainLoginModule.class, ""));
    return config;
  }

  private boolean usesScram() {
    Object mechanisms = real.values().ofListener(realClients.name()).get("sasl.enabled.mechanisms");
    return String.valueOf(mechanisms).contains("SCRAM");
  }

  private String login(Class<?> module, String options) {
    return "%s required username=\"%s\" password=\"%s\"%s;"
        .formatted(module.getName(), USER, password, options);
  }

  private String address(String listener) {
    return "127.0.0.1:" + nodes.getFirst().ports().get(new ListenerName(listener));
  }

  @Override
  public void close() throws IOException {
    try (directory) {
      nodes.reversed().forEach(Node::close);
    }
  }
}
