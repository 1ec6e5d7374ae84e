package io.millrace.acceptance.secure;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.FreePorts;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Suite;
import io.millrace.acceptance.secure.SecuredNode.Step;
import java.nio.file.Path;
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
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Three nodes that begin without any protection. While clients write, one node after the other is
/// moved to mutual TLS and SCRAM, and then gets a new certificate.
@OnlyMillrace
@Tag("long")
class SecuredClusterTest {

  private static final String TOPIC = "letters";
  private static final int PARTITIONS = 6;

  private final Path directory = Suite.scratchDirectory("secured");
  private final Authority authority = new Authority(directory);
  private final List<SecuredNode> nodes = new ArrayList<>();

  @BeforeEach
  void start() {
    int ofNode = SecuredNode.NAMES.size();
    List<Integer> ports = FreePorts.choose(3 * ofNode);
    List<String> voters = new ArrayList<>();
    for (int id = 1; id <= 3; id++) {
      SecuredNode node =
          new SecuredNode(id, directory, authority, ports.subList((id - 1) * ofNode, id * ofNode));
      nodes.add(node);
      voters.add(id + "@" + node.address("VOTERS") + ":" + Uuid.randomUuid());
    }
    String cluster = Uuid.randomUuid().toString();
    for (SecuredNode node : nodes) {
      node.formatWith("--cluster-id", cluster, "--initial-controllers", String.join(",", voters));
      node.start(Step.OPEN, nodes);
    }
    nodes.forEach(SecuredNode::awaitReady);
  }

  @AfterEach
  void stop() {
    nodes.forEach(SecuredNode::stop);
  }

  private String bootstrap(String listener) {
    return String.join(",", nodes.stream().map(node -> node.address(listener)).toList());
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

  private static Object[] pairs(Map<String, Object> settings) {
    return settings.entrySet().stream()
        .flatMap(entry -> List.of(entry.getKey(), entry.getValue()).stream())
        .toArray();
  }

  private void restartOneAfterTheOther(Step step, Admin admin) {
    for (SecuredNode node : nodes) {
      node.stop();
      node.start(step, nodes);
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
    SecuredNode early = nodes.getFirst();
    List<SecuredNode> others = nodes.subList(1, nodes.size());
    try (Clients open = new Clients(bootstrap("OPEN"))) {
      createTopicAndUser(open.admin());
      nodes.forEach(SecuredNode::stop);

      early.start(Step.MOVED, nodes);
      Await.untilTrue(
          "the controller takes its second listener",
          () -> early.log().contains("reaches the quorum by VOTERS"));
      others.forEach(node -> node.start(Step.BOTH, nodes));

      nodes.forEach(SecuredNode::awaitReady);
      awaitInSync(open.admin());
    }
  }

  @Test
  void aRunningClusterIsSecuredWithoutAnErrorAtAClient() {
    authority.renew("client");
    Map<String, Object> secured = new HashMap<>(signedIn());
    secured.put("bootstrap.servers", bootstrap("NODES"));
    int written;
    try (Clients open = new Clients(bootstrap("OPEN"));
        Clients closed = new Clients(bootstrap("NODES"))) {
      Admin admin = open.admin();
      createTopicAndUser(admin);
      Letters later;
      try (Letters before = new Letters(open, TOPIC)) {
        restartOneAfterTheOther(Step.BOTH, admin);
        restartOneAfterTheOther(Step.MOVED, admin);
        later = new Letters(closed, TOPIC, pairs(signedIn()));
        written = before.end();
      }
      try (later;
          Admin signedIn = Admin.create(secured)) {
        restartOneAfterTheOther(Step.SECURE, signedIn);
        nodes.forEach(node -> replaceCertificate(node, signedIn));
        // Its connections to the others are all new.
        nodes.getFirst().stop();
        nodes.getFirst().start(Step.SECURE, nodes);
        nodes.getFirst().awaitReady();
        awaitInSync(signedIn);
        written += later.end();
        assertThat(recordsIn(signedIn)).isEqualTo(written);
      }
    }
    nodes.forEach(node ->
        assertThat(node.log()).doesNotContain("rejected this node's authentication", "of-nodes"));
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

  private void replaceCertificate(SecuredNode node, Admin admin) {
    String before = authority.shownBy(node.address("NODES"), "client");
    String store = authority.renew(node.name()).toString();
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
                    new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(node.id)),
                    changes))
            .all());
    for (String listener : List.of("NODES", "QUORUM")) {
      Await.untilTrue(
          node.name() + " shows its new certificate",
          () -> !authority.shownBy(node.address(listener), "client").equals(before));
    }
    awaitInSync(admin);
  }
}
