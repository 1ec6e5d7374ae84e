package io.millrace.acceptance.rolling;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.Software;
import io.millrace.acceptance.harness.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.config.ConfigResource;

/// The steps of `docs/operate/upgrade.md`, on three brokers and three voters. Each node keeps its
/// properties file, ports and directory.
public final class RollingUpgrade {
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

  private RollingUpgrade() {}

  private static TestCluster configure(
      List<Integer> voters, String nodeSecurity, Map<String, Object> clientSecurity) {
    var cluster = new TestCluster();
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
    return cluster
        .staticQuorum("CONTROLLER")
        .with(COMMON + nodeSecurity)
        .connect("BROKER", clientSecurity);
  }

  /// Three combined nodes without authentication.
  public static TestCluster combined() {
    return configure(
        BROKERS,
        "listener.security.protocol.map=BROKER:PLAINTEXT,CONTROLLER:PLAINTEXT\n",
        Map.of());
  }

  /// Three brokers and three controllers, with SASL and an authorizer.
  public static TestCluster separateWithSasl() {
    return configure(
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

  public static List<Integer> voters(TestCluster cluster) {
    return cluster.nodes("controller").stream().map(NodeProcess::id).toList();
  }

  /// Stops a node as soon as `health --safe-to-stop` allows it.
  public static void stop(TestCluster cluster, int id) {
    cluster.run(List.of("health", "--safe-to-stop", "" + id, "--wait", "120")).expectSuccess();
    cluster.node(id).stop(PATIENCE);
  }

  /// Starts a stopped node, and waits until it has caught up.
  public static void start(TestCluster cluster, int id, Software software) {
    long startedMs = System.currentTimeMillis();
    cluster.node(id).start(software);
    if (voters(cluster).contains(id)) {
      await(
          cluster,
          "voter " + id + " fetches",
          () ->
              cluster
                  .clients()
                  .admin()
                  .describeMetadataQuorum()
                  .quorumInfo()
                  .get()
                  .voters()
                  .stream()
                  .anyMatch(it ->
                      it.replicaId() == id && it.lastFetchTimestamp().orElse(0) > startedMs + 500));
    }
    awaitInSync(cluster);
    // Otherwise the last broker to be replaced would never lead.
    cluster.clients().admin().electLeaders(ElectionType.PREFERRED, null);
  }

  /// Asks the controller whether `min.insync.racks` could be set now, and throws its refusal.
  public static void validateMinInSyncRacks(TestCluster cluster) {
    var change =
        new AlterConfigOp(new ConfigEntry("min.insync.racks", "2"), AlterConfigOp.OpType.SET);
    var topic = new ConfigResource(ConfigResource.Type.TOPIC, Pipeline.INPUT);
    Clients.get(
        cluster
            .clients()
            .admin()
            .incrementalAlterConfigs(
                Map.of(topic, List.of(change)), new AlterConfigsOptions().validateOnly(true))
            .all());
  }

  static void awaitInSync(TestCluster cluster) {
    Admin admin = cluster.clients().admin();
    await(
        cluster,
        "all brokers have joined",
        () -> admin.describeCluster().nodes().get().size() == BROKERS.size());
    await(
        cluster,
        "all replicas are in sync",
        () -> {
          var names = admin.listTopics(new ListTopicsOptions().listInternal(true)).names().get();
          return admin.describeTopics(names).allTopicNames().get().values().stream()
              .flatMap(topic -> topic.partitions().stream())
              .allMatch(partition -> partition.isr().size() == BROKERS.size());
        });
  }

  private static void await(TestCluster cluster, String what, Callable<Boolean> condition) {
    Await.until(
        what,
        PATIENCE,
        Duration.ofMillis(250),
        () -> {
          cluster.nodes().forEach(NodeProcess::assertNotCrashed);
          return condition.call();
        },
        holds -> holds);
  }
}
