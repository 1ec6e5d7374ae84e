package io.millrace.acceptance.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.OpenIdServer;
import io.millrace.acceptance.harness.Suite;
import io.millrace.acceptance.harness.TestCluster;
import io.millrace.acceptance.secure.Authority;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/// Three nodes with TLS, passwords, tokens and ACLs. Only the first has a console, and it has no
/// replica of the topic that clients use.
@OnlyMillrace
class SecuredConsoleTest {

  private static final Path DIRECTORY = Suite.scratchDirectory("secured-console");
  private static final Authority AUTHORITY = new Authority(DIRECTORY);
  private static final TestCluster CLUSTER =
      TestCluster.combined(3, "BROKERS:SASL_SSL", "QUORUM:SSL").staticQuorum("QUORUM");
  private static final List<Integer> IDS = List.of(1, 2, 3);
  private static final String SECRET = "known-to-the-provider";
  private static final String JAAS =
      "org.apache.kafka.common.security.scram.ScramLoginModule required username=%s password=of-%1$s;";

  private static OpenIdServer provider;

  @BeforeAll
  static void start() throws IOException {
    provider =
        new OpenIdServer(
            """
            {"interactiveLogin": false, "tokenCallbacks": [{"issuerId": "ours", "requestMappings": [
              {"requestParam": "grant_type", "match": "authorization_code",
               "claims": {"sub": "4711", "login": "alice"}}]}]}
            """);
    IDS.forEach(id -> CLUSTER.node(id).with(settings(id)));
    CLUSTER.node(1).with(consoleSettings());
    CLUSTER
        .start(
            "--add-scram",
            "SCRAM-SHA-256=[name=node,password=of-node]",
            "--add-scram",
            "SCRAM-SHA-256=[name=bob,password=of-bob]")
        .awaitReady();
  }

  @AfterAll
  static void stop() {
    CLUSTER.close();
    provider.close();
  }

  private static String settings(int id) {
    return """
    audit.log.file=%s.audit
    inter.broker.listener.name=BROKERS
    offsets.topic.num.partitions=1
    group.initial.rebalance.delay.ms=0
    authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
    super.users=User:node;User:CN=node1;User:CN=node2;User:CN=node3;User:alice
    sasl.mechanism.inter.broker.protocol=SCRAM-SHA-256
    listener.name.brokers.sasl.enabled.mechanisms=SCRAM-SHA-256,OAUTHBEARER
    listener.name.brokers.scram-sha-256.sasl.jaas.config=%s
    listener.name.brokers.sasl.oauthbearer.jwks.endpoint.url=%s
    listener.name.brokers.sasl.oauthbearer.expected.issuer=%s
    listener.name.brokers.sasl.oauthbearer.expected.audience=kafka
    listener.name.brokers.sasl.oauthbearer.sub.claim.name=login
    listener.name.quorum.ssl.client.auth=required
    ssl.keystore.type=PEM
    ssl.keystore.location=%s
    ssl.truststore.type=PEM
    ssl.truststore.location=%s
    """
        .formatted(
            DIRECTORY.resolve("node" + id),
            JAAS.formatted("node"),
            provider.keys("ours"),
            provider.issuer("ours"),
            AUTHORITY.renew("node" + id),
            AUTHORITY.ca());
  }

  /// A console has TLS on every address but 127.0.0.1.
  private static String consoleSettings() {
    return """
    console.listener=127.0.0.2:%d
    console.openid.issuer=%s
    console.openid.client.id=console
    console.openid.client.secret=%s
    """
        .formatted(CLUSTER.node(1).port("CONSOLE"), provider.issuer("ours"), SECRET);
  }

  private static Clients clients(String user) {
    return new Clients(
        CLUSTER.node(1).address("BROKERS"),
        Map.of(
            "security.protocol",
            "SASL_SSL",
            "sasl.mechanism",
            "SCRAM-SHA-256",
            "sasl.jaas.config",
            JAAS.formatted(user),
            "ssl.truststore.type",
            "PEM",
            "ssl.truststore.location",
            AUTHORITY.ca().toString()));
  }

  private static ConfigResource broker(int id) {
    return new ConfigResource(ConfigResource.Type.BROKER, String.valueOf(id));
  }

  @TestFactory
  List<DynamicTest> oneConsoleShowsTheWholeCluster() {
    try (Clients clients = clients("node");
        Producer<String, String> producer = clients.producer();
        Consumer<String, String> consumer =
            clients.consumer("group.id", "billing", "enable.auto.commit", false)) {
      prepare(clients.admin());
      long longAgo = System.currentTimeMillis() - 600_000;
      Clients.get(producer.send(new ProducerRecord<>("orders", 0, longAgo, "first", "poison")));
      consumer.commitSync(Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(0)));
      consumer.subscribe(List.of("orders"));

      var browsing =
          CompletableFuture.supplyAsync(() ->
              Browser.check(
                  "secured.js",
                  "https://127.0.0.2:" + CLUSTER.node(1).port("CONSOLE"),
                  provider.issuer("ours")));
      Await.until(
          "the browser is done",
          Duration.ofMinutes(10),
          () -> {
            producer.send(new ProducerRecord<>("orders", "next", "order"));
            consumer.poll(Duration.ofMillis(100));
            return browsing.isDone();
          },
          done -> done);

      assertThat(browsing.join()).hasSize(8);
      assertThat(CLUSTER.node(1).output()).doesNotContain(SECRET, "eyJ");
      return browsing.join().stream().map(Browser.Check::asTest).toList();
    }
  }

  private static void prepare(Admin admin) {
    Clients.get(
        admin
            .createTopics(
                List.of(
                    new NewTopic("orders", Map.of(0, List.of(2, 3))),
                    new NewTopic("news", 1, (short) 3)))
            .all());
    AclBinding rule =
        new AclBinding(
            new ResourcePattern(ResourceType.TOPIC, "news", PatternType.LITERAL),
            new AccessControlEntry("User:bob", "*", AclOperation.READ, AclPermissionType.ALLOW));
    Clients.get(admin.createAcls(List.of(rule)).all());
    // The client sends a broker's setting to that broker.
    AlterConfigOp change =
        new AlterConfigOp(
            new ConfigEntry("log.retention.ms", "86400000"), AlterConfigOp.OpType.SET);
    for (int id : IDS) {
      Clients.get(admin.incrementalAlterConfigs(Map.of(broker(id), List.of(change))).all());
    }
  }

  @Test
  void onlyNodesGetReports() {
    var report =
        List.of(new ConfigResource(ConfigResource.Type.TOPIC, "/millrace/v1/traffic/local"));
    try (Clients bob = clients("bob")) {
      assertThatThrownBy(() -> bob.admin().describeConfigs(report).all().get())
          .hasCauseInstanceOf(ClusterAuthorizationException.class);
    }
  }

  @Test
  void noClientReadsTheSecret() {
    try (Clients node = clients("node")) {
      var settings = Clients.get(node.admin().describeConfigs(List.of(broker(1))).all());
      assertThat(Clients.at(settings, broker(1)).entries())
          .extracting(ConfigEntry::value)
          .isNotEmpty()
          .doesNotContain(SECRET);
    }
  }
}
