package io.millrace.acceptance.secure;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.CheckedLoad;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.TestCluster;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Three nodes that begin without any protection. While clients write, one node after the other is
/// moved to mutual TLS and SCRAM, and then gets a new certificate.
@OnlyMillrace
class SecuredClusterTest {

  private static final String TOPIC = "letters";
  private static final int PARTITIONS = 6;

  /// How far a cluster is on its way.
  private enum Step {
    OPEN("OPEN,VOTERS", "OPEN", "VOTERS"),
    BOTH("OPEN,NODES,VOTERS,QUORUM", "OPEN", "VOTERS,QUORUM"),
    MOVED("OPEN,NODES,VOTERS,QUORUM", "NODES", "QUORUM,VOTERS"),
    SECURE("NODES,QUORUM", "NODES", "QUORUM");

    private final String listeners;
    private final String ofBrokers;
    private final String ofControllers;

    Step(String listeners, String ofBrokers, String ofControllers) {
      this.listeners = listeners;
      this.ofBrokers = ofBrokers;
      this.ofControllers = ofControllers;
    }
  }

  @AutoClose private final TestCluster cluster = TestCluster.combined(3, "OPEN", "VOTERS");
  private final Authority authority = new Authority(cluster.directory());
  private final List<NodeProcess> nodes = cluster.nodes();

  @BeforeEach
  void start() {
    cluster.dynamicQuorum("VOTERS");
    for (NodeProcess node : nodes) {
      node.with(
          """
          listener.security.protocol.map=OPEN:PLAINTEXT,NODES:SASL_SSL,VOTERS:PLAINTEXT,QUORUM:SSL
          default.replication.factor=3
          min.insync.replicas=2
          sasl.mechanism.inter.broker.protocol=SCRAM-SHA-512
          connections.max.reauth.ms=5000
          listener.name.nodes.sasl.enabled.mechanisms=SCRAM-SHA-512
          listener.name.nodes.scram-sha-512.sasl.jaas.config=\
          org.apache.kafka.common.security.scram.ScramLoginModule required username=node password=of-nodes;
          listener.name.nodes.ssl.client.auth=required
          listener.name.quorum.ssl.client.auth=required
          ssl.keystore.type=PEM
          ssl.keystore.location=%s
          ssl.truststore.type=PEM
          ssl.truststore.location=%s
          """
              .formatted(authority.renew("node" + node.id()), authority.ca()));
      start(node, Step.OPEN);
    }
    cluster.awaitReady();
  }

  private void start(NodeProcess node, Step step) {
    String voters = cluster.bootstrap(step.ofControllers.split(",")[0]);
    node.listeners(step.listeners.split(","))
        .with("inter.broker.listener.name", step.ofBrokers)
        .with("controller.listener.names", step.ofControllers)
        .with("controller.quorum.bootstrap.servers", voters)
        .start();
  }

  @AfterEach
  void stop() {
    nodes.forEach(NodeProcess::stop);
  }

  /// A client with a certificate and a password.
  private Map<String, Object> signedIn() {
    return Map.of(
        "security.protocol",
        "SASL_SSL",
        "sasl.mechanism",
        "SCRAM-SHA-512",
        "sasl.jaas.config",
        "org.apache.kafka.common.security.scram.ScramLoginModule required"
            + " username=node password=of-nodes;",
        "ssl.truststore.type",
        "PEM",
        "ssl.truststore.location",
        authority.ca().toString(),
        "ssl.keystore.type",
        "PEM",
        "ssl.keystore.location",
        authority.store("client").toString());
  }

  private void restartOneAfterTheOther(Step step, Admin admin) {
    for (NodeProcess node : nodes) {
      node.stop();
      start(node, step);
      node.awaitReady();
      awaitInSync(admin);
    }
  }

  private static void awaitInSync(Admin admin) {
    Await.untilTrue(
        "all replicas are in sync",
        () ->
            Clients.at(Clients.get(admin.describeTopics(List.of(TOPIC)).allTopicNames()), TOPIC)
                .partitions()
                .stream()
                .allMatch(partition -> partition.isr().size() == 3));
  }

  private static void createTopicAndUser(Admin admin) {
    Clients.get(admin.createTopics(List.of(new NewTopic(TOPIC, PARTITIONS, (short) 3))).all());
    ScramCredentialInfo scram = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4_096);
    Clients.get(
        admin
            .alterUserScramCredentials(
                List.of(new UserScramCredentialUpsertion("node", scram, "of-nodes")))
            .all());
  }

  @Test
  void aControllerMovesToAListenerThatItsMetadataLogLacks() {
    NodeProcess early = nodes.getFirst();
    List<NodeProcess> others = nodes.subList(1, nodes.size());
    try (Clients open = new Clients(cluster.bootstrap("OPEN"))) {
      createTopicAndUser(open.admin());
      nodes.forEach(NodeProcess::stop);

      start(early, Step.MOVED);
      Await.untilTrue(
          "the controller takes its second listener",
          () -> early.output().contains("reaches the quorum by VOTERS"));
      others.forEach(node -> start(node, Step.BOTH));

      nodes.forEach(NodeProcess::awaitReady);
      awaitInSync(open.admin());
    }
  }

  @Test
  void aRunningClusterIsSecuredWithoutAnErrorAtAClient() {
    authority.renew("client");
    Map<String, Object> secured = new HashMap<>(signedIn());
    secured.put("bootstrap.servers", cluster.bootstrap("NODES"));
    long written;
    try (Clients open = new Clients(cluster.bootstrap("OPEN"));
        Clients closed = new Clients(cluster.bootstrap("NODES"), signedIn())) {
      Admin admin = open.admin();
      createTopicAndUser(admin);
      CheckedLoad later;
      try (CheckedLoad before = CheckedLoad.sharing(open, TOPIC)) {
        restartOneAfterTheOther(Step.BOTH, admin);
        restartOneAfterTheOther(Step.MOVED, admin);
        later = CheckedLoad.sharing(closed, TOPIC);
        written = before.finish();
      }
      try (later;
          Admin signedIn = Admin.create(secured)) {
        restartOneAfterTheOther(Step.SECURE, signedIn);
        nodes.forEach(node -> replaceCertificate(node, signedIn));
        // Its connections to the others are all new.
        nodes.getFirst().stop();
        start(nodes.getFirst(), Step.SECURE);
        nodes.getFirst().awaitReady();
        awaitInSync(signedIn);
        written += later.finish();
        assertThat(recordsIn(signedIn)).isEqualTo(written);
      }
    }
    nodes.forEach(node ->
        assertThat(node.output())
            .doesNotContain("rejected this node's authentication", "of-nodes"));
  }

  private static long recordsIn(Admin admin) {
    Map<TopicPartition, OffsetSpec> ends = new HashMap<>();
    for (int partition = 0; partition < PARTITIONS; partition++) {
      ends.put(new TopicPartition(TOPIC, partition), OffsetSpec.latest());
    }
    return Clients.get(admin.listOffsets(ends).all()).values().stream()
        .mapToLong(ListOffsetsResult.ListOffsetsResultInfo::offset)
        .sum();
  }

  private void replaceCertificate(NodeProcess node, Admin admin) {
    String before = authority.shownBy(node.address("NODES"), "client");
    String store = authority.renew("node" + node.id()).toString();
    List<AlterConfigOp> changes = new ArrayList<>();
    for (String listener : List.of("nodes", "quorum")) {
      changes.add(
          new AlterConfigOp(
              new ConfigEntry("listener.name." + listener + ".ssl.keystore.location", store),
              AlterConfigOp.OpType.SET));
    }
    Clients.get(
        admin
            .incrementalAlterConfigs(
                Map.of(
                    new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(node.id())),
                    changes))
            .all());
    for (String listener : List.of("NODES", "QUORUM")) {
      Await.untilTrue(
          "node" + node.id() + " shows its new certificate",
          () -> !authority.shownBy(node.address(listener), "client").equals(before));
    }
    awaitInSync(admin);
  }
}
