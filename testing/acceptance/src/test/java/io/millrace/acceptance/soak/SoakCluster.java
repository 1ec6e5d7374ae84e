package io.millrace.acceptance.soak;

import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.Commands;
import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.TestCluster;
import io.millrace.acceptance.secure.Authority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;

/// Three nodes with TLS, SCRAM, ACLs and every optional feature. Each sees 16 cores, and all timers
/// and sizes have their defaults.
final class SoakCluster implements AutoCloseable {

  private static final int SIZE = 3;

  /// The collector's threads spin while they wait for each other, so they need real cores.
  private static final String JVM_OPTIONS = "-XX:ActiveProcessorCount=16 -XX:ParallelGCThreads=1";

  private final TestCluster cluster = new TestCluster();
  private final Path directory = cluster.directory();
  private final Authority authority = new Authority(directory);

  /// @param linkSource the address of the remote `source`
  void start(String linkSource) throws IOException {
    Files.createDirectory(store());
    try (var file = Files.newBufferedWriter(directory.resolve("admin.properties"))) {
      Properties admin = new Properties();
      admin.putAll(security("admin"));
      admin.store(file, null);
    }
    for (int id = 0; id < SIZE; id++) {
      NodeProcess node = cluster.add(id).listeners("CLIENTS:SASL_SSL", "QUORUM:SSL");
      node.with(settings(node, linkSource)).jvmOptions(JVM_OPTIONS);
    }
    cluster
        .dynamicQuorum("QUORUM")
        .start(
            "--add-scram=SCRAM-SHA-512=[name=admin,password=admin-secret]",
            "--add-scram=SCRAM-SHA-512=[name=shop,password=shop-secret]")
        .awaitReady();
  }

  List<NodeProcess> nodes() {
    return cluster.nodes();
  }

  private String settings(NodeProcess node, String linkSource) {
    return """
    broker.rack=zone-%1$d
    log.dirs=%2$s/a,%2$s/b
    audit.log.file=%2$s.audit
    inter.broker.listener.name=CLIENTS
    controller.listener.names=QUORUM
    default.replication.factor=3
    min.insync.replicas=2
    sasl.mechanism.inter.broker.protocol=SCRAM-SHA-512
    listener.name.clients.sasl.enabled.mechanisms=SCRAM-SHA-512
    listener.name.clients.scram-sha-512.sasl.jaas.config=%3$s
    listener.name.quorum.ssl.client.auth=required
    ssl.keystore.type=PEM
    ssl.keystore.location=%4$s
    ssl.truststore.type=PEM
    ssl.truststore.location=%5$s
    authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
    super.users=User:admin;User:CN=node0;User:CN=node1;User:CN=node2
    metrics.listener=127.0.0.1:%6$d
    console.listener=127.0.0.1:%7$d
    tier.store=file:%8$s
    link.remote.source.bootstrap.servers=%9$s
    """
        .formatted(
            node.id(),
            node.directory(),
            login("admin"),
            authority.renew("node" + node.id()),
            authority.ca(),
            node.port("METRICS"),
            node.port("CONSOLE"),
            store(),
            linkSource);
  }

  Path store() {
    return directory.resolve("store");
  }

  /// @param user `admin`, or `shop`, which needs ACLs
  Clients clients(String user) {
    return new Clients(cluster.bootstrap("CLIENTS"), security(user));
  }

  /// Runs a `millrace` command as `admin`. Its words are separated by single spaces.
  Program.Ended run(String command) {
    List<String> words = new ArrayList<>(List.of(command.split(" ")));
    words.addAll(List.of("-b", cluster.bootstrap("CLIENTS"), "--timeout=60"));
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

  @Override
  public void close() {
    // The directory stays, for the analysis of a failure.
    nodes().forEach(NodeProcess::close);
  }
}
