package io.millrace.console.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.millrace.admin.api.ManagementClient;
import io.millrace.admin.replica.ReplicaPlan;
import io.millrace.console.TestNodes;
import io.millrace.console.WebConsole;
import io.millrace.console.access.NodeClients;
import io.millrace.console.access.NodeRights;
import io.millrace.server.Node;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The management API and the console's refusals over HTTP, on a node with users, ACLs and an audit
/// log. `admin` may do everything, `monitor` may describe some resources, and `nobody` has no ACL.
class ManagementHttpTest {

  private static final JsonMapper JSON = new JsonMapper();
  private static final String FACTOR = "{\"topic\":\"orders\",\"factor\":1}";

  @TempDir static Path dir;
  private static Node node;
  private static WebConsole console;
  private static NodeClients clients;

  private record Response(int status, JsonNode json) {}

  @BeforeAll
  static void start() throws Exception {
    node =
        TestNodes.start(
            dir.resolve("data"),
            Map.of(
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users",
                "User:ANONYMOUS;User:admin",
                "audit.log.file",
                dir.resolve("audit").toString(),
                "console.listener",
                "127.0.0.1:0",
                "console.masks",
                "payroll:key=hide"),
            List.of());
    console = WebConsole.open(node.view(), () -> "1", null);
    clients = new NodeClients(node.view());
    Admin admin = clients.admin();
    for (String user : List.of("admin", "monitor", "nobody")) {
      admin
          .alterUserScramCredentials(
              List.of(
                  new UserScramCredentialUpsertion(
                      user,
                      new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096),
                      "pass:word")))
          .all()
          .get();
    }
    admin
        .createAcls(
            List.of(
                describe(ResourceType.CLUSTER, "kafka-cluster"),
                describe(ResourceType.TOPIC, "orders"),
                describe(ResourceType.GROUP, "billing")))
        .all()
        .get();
    try (var producer = clients.producer(Map.of())) {
      for (String topic : List.of("orders", "payroll")) {
        admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
        for (int i = 0; i < 3; i++) {
          producer.send(new ProducerRecord<>(topic, new byte[1])).get();
        }
        for (String group : List.of("billing", "payday")) {
          admin
              .alterConsumerGroupOffsets(
                  group, Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(1)))
              .all()
              .get();
        }
      }
    }
  }

  @AfterAll
  static void stop() {
    clients.close();
    console.close();
    node.close();
  }

  @Test
  void healthRunsAllChecksWithDescribeOnTheCluster() throws Exception {
    JsonNode health = get("monitor", "health").json;

    assertThat(health.path("healthy").asBoolean()).as("%s", health).isTrue();
    assertThat(health.get("skipped").findValuesAsText("reason"))
        .containsExactly("the user may not describe all topics");
    assertThat(health.get("strictly_healthy").asBoolean()).isFalse();
    assertThat(get("admin", "health").json.get("skipped")).isEmpty();
    assertThat(get("nobody", "health").status).isEqualTo(403);
    assertThat(awaitEvent("User:nobody", "/millrace/v1/health").path("operation").asText())
        .isEqualTo("DESCRIBE");
  }

  @ParameterizedTest
  @ValueSource(strings = {"traffic", "partitions", "groups"})
  void reportsOmitHiddenTopicsAndGroups(String operation) throws Exception {
    assertThat(get("admin", operation).json.toString()).contains("orders", "payroll");
    assertThat(get("monitor", operation).json.toString()).contains("orders").doesNotContain("pay");
  }

  @Test
  void lagCoversOnlyTheGroupsAndTopicsThatTheUserMayDescribe() throws Exception {
    assertThat(get("admin", "lag").json().at("/groups").findValuesAsText("group"))
        .containsExactly("billing", "payday");
    assertThat(get("admin", "lag?group=billing").json().at("/groups/0/lag").asLong()).isEqualTo(4);
    assertThat(get("monitor", "lag").json())
        .isEqualTo(
            JSON.readTree(
                """
                {"complete": true, "unavailable": {}, "groups": [
                  {"group": "billing", "type": "CLASSIC", "state": "EMPTY", "lag": 2, "known_lag": 2, "partitions": [
                    {"topic": "orders", "partition": 0, "committed": 1, "end": 3, "lag": 2, "expired": 0}]}]}
                """));
    assertThat(get("monitor", "lag?group=payday").status).isEqualTo(403);
    assertThat(get("admin", "lag?group=missing").status).isEqualTo(404);
  }

  @Test
  void aChangeIsAppliedAndAuditedOnceForItsId() throws Exception {
    assertThat(post("monitor", "replication-factor?id=first", FACTOR).status).isEqualTo(403);
    Response first = post("admin", "replication-factor?id=first", FACTOR);

    assertThat(first.status).isEqualTo(200);
    assertThat(post("admin", "replication-factor?id=first", FACTOR)).isEqualTo(first);
    assertThat(
            post("admin", "replication-factor?id=first", FACTOR.replace("orders", "payroll"))
                .status)
        .isEqualTo(409);
    assertThat(post("admin", "replication-factor?id=dry&dry_run=true", FACTOR).status)
        .isEqualTo(400);
    new ManagementClient(clients.admin(), 60_000)
        .apply(ReplicaPlan.OPERATION, "last", new ReplicaPlan.Request("orders", 1))
        .get();
    assertThat(awaitEvent("last").path("what").asText()).isEqualTo("replication factor 1");
    assertThat(events("change", "/millrace/v1/replication-factor")).hasSize(2);
  }

  @ParameterizedTest
  @CsvSource({
    "helth, 404, Unknown operation",
    "partitions?topics=orders, 400, Valid parameters: [topic]",
    "replication-factor?topic=orders, 400, Missing parameter 'factor'",
    "replication-factor?topic=orders&factor=x, 400, Invalid value for parameter 'factor'",
    "replication-factor?topic=orders&factor=2, 400, available brokers",
    "replication-factor?topic=gone&factor=1, 404, Unknown topic",
    "audit-changes?from=x, 400, BROKER:POSITION",
    "traffic/local, 403, only for brokers",
    "topic-traffic?topic=payroll, 403, console.masks",
    "hot-topics, 403, console.masks"
  })
  void errorsNameTheirCause(String target, int status, String message) throws Exception {
    Response response = get("admin", target);

    assertThat(response.json.path("error").asText()).contains(message);
    assertThat(response.status).isEqualTo(status);
  }

  @Test
  void callsWithoutValidCredentialsOrFromOtherSitesAreRefusedAndAudited() throws Exception {
    assertThat(get("mallory", "openapi").status).isEqualTo(401);
    assertThat(send("/millrace/v1/openapi", "Authorization: Basic !", "").status()).isEqualTo(401);
    assertThat(
            send("/millrace/v1/groups", basic("admin") + "\nOrigin: http://other.example", "")
                .status())
        .isEqualTo(403);
    assertThat(send("/api/brokers", "X-Millrace: 1", "").status()).isEqualTo(401);

    assertThat(awaitEvent("User:mallory").path("result").asText()).isEqualTo("REFUSED");
    for (String call : List.of("/millrace/v1/openapi", "/millrace/v1/groups", "brokers")) {
      assertThat(awaitEvent("refusal", call).has("why")).isTrue();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          topic?name=payroll           |                                              | topic             | Metadata DESCRIBE payroll
          messages/export?topic=orders |                                              | messages/export   | Fetch READ orders
          plan                         | {"kind":"send","topic":"orders","value":"x"} | plan/send         | Produce WRITE orders
          plan                         | {"kind":"delete-topic","name":"orders"}      | plan/delete-topic | DeleteTopics DELETE orders
          """)
  void aRefusedConsoleCallIsAuditedUnderKafkasName(
      String target, String body, String call, String expected) throws Exception {
    String cookie =
        send("/api/session", "X-Millrace: 1", "{\"user\":\"monitor\",\"password\":\"pass:word\"}")
            .header("Set-Cookie")
            .split(";", 2)[0];

    send("/api/" + target, "X-Millrace: 1\nCookie: " + cookie, body == null ? "" : body);

    JsonNode event = awaitEvent("refusal", "User:monitor", call);
    assertThat(Stream.of("request", "operation", "name").map(it -> event.path(it).asText()))
        .containsExactly(expected.split(" "));
  }

  @Test
  void parametersAreParsedAfterAuthorizationAndWithinLimits() {
    String json = "{\"group\":[" + "{},".repeat(1_300_000) + "{}]}";
    for (String parameters : List.of(json, "group=a&".repeat(500_000))) {
      assertThatThrownBy(() -> read("nobody", "lag", parameters))
          .hasMessageContaining("requires DESCRIBE");
      assertThatThrownBy(() -> read("nobody", "share-partitions", parameters))
          .hasMessageContaining("262144 characters");
      assertThatThrownBy(() -> read("monitor", "lag", parameters))
          .hasMessageContaining("100000 tokens");
    }
  }

  @Test
  void aConnectorFailureShowsNeitherSecretsNorHiddenTopics() throws Exception {
    String topic = "connect-status";
    clients
        .admin()
        .createTopics(
            List.of(new NewTopic(topic, 1, (short) 1).configs(Map.of("cleanup.policy", "compact"))))
        .all()
        .get();
    clients.admin().createAcls(List.of(describe(ResourceType.TOPIC, topic))).all().get();
    var status =
        Map.of("state", "FAILED", "trace", "orders, payroll-0: jdbc:x://db?password=hunter2");
    try (var producer = clients.producer(Map.of())) {
      producer
          .send(
              new ProducerRecord<>(
                  topic,
                  "status-connector-sink".getBytes(StandardCharsets.UTF_8),
                  JSON.writeValueAsBytes(status)))
          .get();
    }
    for (String operation : List.of("health", "connect-status", "connect-failures")) {
      assertThat(get("monitor", operation).json.toString())
          .contains("orders, [hidden]: jdbc:x://db?password=[hidden]");
      assertThat(get("admin", operation).json.toString())
          .contains("payroll-0")
          .doesNotContain("hunter2");
    }
  }

  /// Without the body limit of HTTP, as on the Kafka port.
  private static void read(String user, String operation, String parameters) throws Exception {
    var dispatcher = node.view().operations();
    var caller =
        NodeRights.caller(
            new KafkaPrincipal("User", user),
            InetAddress.getLoopbackAddress(),
            ApiKeys.DESCRIBE_CONFIGS);
    dispatcher
        .readJson(caller, dispatcher.registry().operation("/millrace/v1/" + operation), parameters)
        .get();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "audit",
        "data/orders-0",
        "data/orders-0/00000000000000000000.log",
        "data/__cluster_metadata-0"
      })
  void otherUsersCannotReadTheNodesFiles(String path) throws Exception {
    awaitEvent("change");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(dir.resolve(path))))
        .endsWith("---");
  }

  private static AclBinding describe(ResourceType type, String name) {
    return new AclBinding(
        new ResourcePattern(type, name, PatternType.LITERAL),
        new AccessControlEntry(
            "User:monitor", "*", AclOperation.DESCRIBE, AclPermissionType.ALLOW));
  }

  private static Response get(String user, String target) throws IOException {
    return post(user, target, "");
  }

  private static Response post(String user, String target, String body) throws IOException {
    Browser.Reply reply = send("/millrace/v1/" + target, basic(user), body);
    return new Response(reply.status(), JSON.readTree(reply.body()));
  }

  private static String basic(String user) {
    return "Authorization: Basic "
        + Base64.getEncoder()
            .encodeToString((user + ":pass:word").getBytes(StandardCharsets.UTF_8));
  }

  /// A GET if the body is empty.
  private static Browser.Reply send(String target, String headers, String body) throws IOException {
    return Browser.ask(
        console.port(),
        "%s %s HTTP/1.1\nHost: localhost\n%s\nContent-Type: application/json\nContent-Length: %d\n\n%s"
            .formatted(body.isEmpty() ? "GET" : "POST", target, headers, body.length(), body));
  }

  private static List<String> events(String... values) throws IOException {
    return Files.readAllLines(dir.resolve("audit")).stream()
        .filter(line ->
            line.endsWith("}") && Stream.of(values).allMatch(it -> line.contains(":\"" + it + '"')))
        .toList();
  }

  /// The audit log is written asynchronously.
  private static JsonNode awaitEvent(String... values) throws IOException {
    long startNanos = System.nanoTime();
    while (events(values).isEmpty()) {
      assertThat(System.nanoTime() - startNanos)
          .as("an event with %s", List.of(values))
          .isLessThan(TimeUnit.SECONDS.toNanos(30));
      Thread.yield();
    }
    return JSON.readTree(events(values).getFirst());
  }
}
