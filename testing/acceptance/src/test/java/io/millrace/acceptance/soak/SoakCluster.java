package io.millrace.acceptance.soak;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.Commands;
import io.millrace.acceptance.harness.FreePorts;
import io.millrace.acceptance.harness.Millrace;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import io.millrace.acceptance.secure.Authority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;

/// Three nodes with TLS, SCRAM, ACLs and every optional feature. Each sees 16 cores, and all timers
/// and sizes have their defaults.
final class SoakCluster implements AutoCloseable {
  record Node(int id, Program.Running process, int metricsPort, Path data) {}

  private static final int SIZE = 3;

  /// The collector's threads spin while they wait for each other, so they need real cores.
  private static final String JVM_OPTIONS = "-XX:ActiveProcessorCount=16 -XX:ParallelGCThreads=1";

  final Path directory = Suite.scratchDirectory("soak");
  final List<Node> nodes = new ArrayList<>();
  private final Authority authority = new Authority(directory);
  private final List<Integer> clientPorts = FreePorts.choose(SIZE);
  private final List<Integer> quorumPorts = FreePorts.choose(SIZE);

  /// @param linkSource the address of the remote `source`
  void start(String linkSource) throws IOException {
    Files.createDirectory(store());
    try (var file = Files.newBufferedWriter(directory.resolve("admin.properties"))) {
      Properties admin = new Properties();
      admin.putAll(security("admin"));
      admin.store(file, null);
    }
    String clusterId = Uuid.randomUuid().toString();
    String voters =
        IntStream.range(0, SIZE)
            .mapToObj(i -> i + "@127.0.0.1:" + quorumPorts.get(i) + ":" + Uuid.randomUuid())
            .collect(Collectors.joining(","));
    for (int id = 0; id < SIZE; id++) {
      int metricsPort = FreePorts.chooseOne();
      Path data = directory.resolve("node-" + id);
      Path file = directory.resolve("node-" + id + ".properties");
      Files.writeString(file, settings(id, data, metricsPort, linkSource));
      Program start =
          Millrace.command(
              "start",
              "--config=" + file,
              "--cluster-id=" + clusterId,
              "--initial-controllers=" + voters,
              "--add-scram=SCRAM-SHA-512=[name=admin,password=admin-secret]",
              "--add-scram=SCRAM-SHA-512=[name=shop,password=shop-secret]");
      nodes.add(new Node(id, start.with("MILLRACE_OPTS", JVM_OPTIONS).start(), metricsPort, data));
    }
    for (Node node : nodes) {
      Await.until(
          "node " + node.id + " is ready",
          () -> node.process.out() + node.process.err(),
          log -> log.contains("ready on"));
    }
  }

  private String settings(int id, Path data, int metricsPort, String linkSource) {
    return """
    process.roles=broker,controller
    node.id=%1$d
    broker.rack=zone-%1$d
    log.dirs=%2$s/a,%2$s/b
    audit.log.file=%2$s.audit
    listeners=CLIENTS://127.0.0.1:%3$d,QUORUM://127.0.0.1:%4$d
    listener.security.protocol.map=CLIENTS:SASL_SSL,QUORUM:SSL
    inter.broker.listener.name=CLIENTS
    controller.listener.names=QUORUM
    controller.quorum.bootstrap.servers=%5$s
    default.replication.factor=3
    min.insync.replicas=2
    sasl.mechanism.inter.broker.protocol=SCRAM-SHA-512
    listener.name.clients.sasl.enabled.mechanisms=SCRAM-SHA-512
    listener.name.clients.scram-sha-512.sasl.jaas.config=%6$s
    listener.name.quorum.ssl.client.auth=required
    ssl.keystore.type=PEM
    ssl.keystore.location=%7$s
    ssl.truststore.type=PEM
    ssl.truststore.location=%8$s
    authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
    super.users=User:admin;User:CN=node0;User:CN=node1;User:CN=node2
    metrics.listener=127.0.0.1:%9$d
    console.listener=127.0.0.1:%10$d
    tier.store=file:%11$s
    link.remote.source.bootstrap.servers=%12$s
    """
        .formatted(
            id,
            data,
            clientPorts.get(id),
            quorumPorts.get(id),
            addresses(quorumPorts),
            login("admin"),
            authority.renew("node" + id),
            authority.ca(),
            metricsPort,
            FreePorts.chooseOne(),
            store(),
            linkSource);
  }

  Path store() {
    return directory.resolve("store");
  }

  /// @param user `admin`, or `shop`, which needs ACLs
  Clients clients(String user) {
    return new Clients(addresses(clientPorts), security(user));
  }

  /// Runs a `millrace` command as `admin`. Its words are separated by single spaces.
  Program.Ended run(String command) {
    List<String> words = new ArrayList<>(List.of(command.split(" ")));
    words.addAll(List.of("-b", addresses(clientPorts), "--timeout=60"));
    words.add("--command-config=" + directory.resolve("admin.properties"));
    return Commands.run(words);
  }

  private Map<String, Object> security(String user) {
    return Map.of(
        "security.protocol", "SASL_SSL",
        "sasl.mechanism", "SCRAM-SHA-512",
        "sasl.jaas.config", login(user),
        "ssl.truststore.type", "PEM",
        "ssl.truststore.location", authority.ca().toString());
  }

  private static String login(String user) {
    return "org.apache.kafka.common.security.scram.ScramLoginModule required username=%s password=%<s-secret;"
        .formatted(user);
  }

  private static String addresses(List<Integer> ports) {
    return ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
  }

  @Override
  public void close() {
    nodes.forEach(node -> node.process.close());
  }
}
