package io.millrace.acceptance.rolling;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.Commands;
import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.config.ConfigResource;

/// Three brokers and three voters whose software is replaced node by node, as in
/// `docs/operate/upgrade.md`. Each node keeps its properties file, ports and directory.
public final class RollingCluster implements AutoCloseable {

  public static final List<Integer> BROKERS = List.of(1, 2, 3);
  static final Duration PATIENCE = Duration.ofMinutes(3);

  private static final String LOGIN =
      "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"admin\" password=\"secret\" user_admin=\"secret\";";
  private static final String COMMON =
      """
      inter.broker.listener.name=BROKER
      default.replication.factor=3
      min.insync.replicas=2
      offsets.topic.num.partitions=3
      transaction.state.log.num.partitions=3
      group.initial.rebalance.delay.ms=0
      log.cleaner.dedupe.buffer.size=4000000
      """;
  private static final String SASL =
      """
      listener.security.protocol.map=BROKER:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT
      sasl.enabled.mechanisms=PLAIN
      sasl.mechanism.inter.broker.protocol=PLAIN
      sasl.mechanism.controller.protocol=PLAIN
      listener.name.broker.plain.sasl.jaas.config=%1$s
      listener.name.controller.plain.sasl.jaas.config=%1$s
      authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
      super.users=User:admin
      """
          .formatted(LOGIN);

  private final TestCluster cluster = new TestCluster();
  private final Set<Integer> started = new TreeSet<>();
  private final Set<Integer> current = ConcurrentHashMap.newKeySet();
  private final List<Integer> voters;
  private final Clients clients;

  private RollingCluster(
      Software software,
      List<Integer> voters,
      String nodeSecurity,
      Map<String, Object> clientSecurity)
      throws IOException {
    this.voters = voters;
    for (int id = 1; id <= voters.getLast(); id++) {
      String roles =
          !BROKERS.contains(id)
              ? "controller"
              : voters.contains(id) ? "broker,controller" : "broker";
      cluster
          .add(id)
          .with("process.roles", roles)
          .listeners(roles.toUpperCase(Locale.ROOT).split(","));
    }
    cluster.staticQuorum("CONTROLLER").with(COMMON + nodeSecurity);
    clients = new Clients(cluster.bootstrap("BROKER"), clientSecurity);
    Files.write(
        cluster.directory().resolve("client.properties"),
        clientSecurity.entrySet().stream().map(Object::toString).toList());
    cluster.nodes().forEach(node -> launch(node.id(), software));
  }

  /// Starts three combined nodes without authentication.
  public static RollingCluster combined(Software software) throws IOException {
    return new RollingCluster(
        software,
        BROKERS,
        "listener.security.protocol.map=BROKER:PLAINTEXT,CONTROLLER:PLAINTEXT\n",
        Map.of());
  }

  /// Starts three brokers and three controllers, with SASL and an authorizer.
  public static RollingCluster separateWithSasl(Software software) throws IOException {
    return new RollingCluster(
        software,
        List.of(4, 5, 6),
        SASL,
        Map.of(
            "security.protocol",
            "SASL_PLAINTEXT",
            "sasl.mechanism",
            "PLAIN",
            "sasl.jaas.config",
            LOGIN));
  }

  private void launch(int id, Software software) {
    if (software == Software.CURRENT) {
      current.add(id);
    } else {
      current.remove(id);
    }
    cluster.node(id).start(software.node(cluster.node(id).writeProperties()));
    started.add(id);
  }

  /// Whether all brokers run the distribution under test. Any thread.
  boolean hasOnlyCurrentBrokers() {
    return current.containsAll(BROKERS);
  }

  public Clients clients() {
    return clients;
  }

  public List<Integer> voters() {
    return voters;
  }

  /// Stops a node as soon as `health --safe-to-stop` allows it.
  public void stop(int id) {
    safeToStop(id, "--wait", "120").expectSuccess();
    started.remove(id);
    cluster.node(id).running().terminate().awaitEnd(PATIENCE);
    cluster.node(id).close();
  }

  /// Starts a stopped node, and waits until it has caught up.
  public void start(int id, Software software) {
    long startedMs = System.currentTimeMillis();
    launch(id, software);
    if (voters.contains(id)) {
      await(
          "voter " + id + " fetches",
          () ->
              clients.admin().describeMetadataQuorum().quorumInfo().get().voters().stream()
                  .anyMatch(it ->
                      it.replicaId() == id && it.lastFetchTimestamp().orElse(0) > startedMs + 500));
    }
    awaitInSync();
    // Otherwise the last broker to be replaced would never lead.
    clients.admin().electLeaders(ElectionType.PREFERRED, null);
  }

  public Program.Ended safeToStop(int id, String... options) {
    List<String> words = new ArrayList<>(List.of("health", "--safe-to-stop", Integer.toString(id)));
    words.addAll(List.of("-b", clients.bootstrap()));
    words.addAll(
        List.of("--command-config", cluster.directory().resolve("client.properties").toString()));
    words.addAll(List.of(options));
    return Commands.run(words);
  }

  /// Asks the controller whether `min.insync.racks` could be set now, and throws its refusal.
  public void validateMinInSyncRacks() {
    var change =
        new AlterConfigOp(new ConfigEntry("min.insync.racks", "2"), AlterConfigOp.OpType.SET);
    var topic = new ConfigResource(ConfigResource.Type.TOPIC, Pipeline.INPUT);
    Clients.get(
        clients
            .admin()
            .incrementalAlterConfigs(
                Map.of(topic, List.of(change)), new AlterConfigsOptions().validateOnly(true))
            .all());
  }

  void awaitInSync() {
    Admin admin = clients.admin();
    await(
        "all brokers have joined",
        () -> admin.describeCluster().nodes().get().size() == BROKERS.size());
    await(
        "all replicas are in sync",
        () -> {
          var names = admin.listTopics(new ListTopicsOptions().listInternal(true)).names().get();
          return admin.describeTopics(names).allTopicNames().get().values().stream()
              .flatMap(topic -> topic.partitions().stream())
              .allMatch(partition -> partition.isr().size() == BROKERS.size());
        });
  }

  private void await(String what, Callable<Boolean> condition) {
    Await.until(
        what,
        PATIENCE,
        Duration.ofMillis(250),
        () -> {
          for (int id : started) {
            NodeProcess node = cluster.node(id);
            assertThat(node.isAlive()).as(() -> "node " + id + " runs: " + node.output()).isTrue();
          }
          return condition.call();
        },
        holds -> holds);
  }

  @Override
  public void close() {
    clients.close();
    cluster.close();
  }
}
