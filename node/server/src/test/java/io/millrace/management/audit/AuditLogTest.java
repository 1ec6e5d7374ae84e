package io.millrace.management.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.config.AuditSettings;
import io.millrace.config.InvalidConfiguration;
import io.millrace.config.NodeConfig;
import io.millrace.management.review.ChangeInterceptor;
import io.millrace.management.review.ConsentCheck;
import io.millrace.management.review.Reviewer;
import io.millrace.network.request.connection.ApiCaller;
import io.millrace.network.request.connection.ApiTable;
import io.millrace.peer.Peers;
import io.millrace.security.Authorization;
import io.millrace.security.Authorization.Refusal;
import io.millrace.security.Caller;
import io.millrace.security.RefusedSignIn;
import io.millrace.security.Rights;
import io.millrace.virtual.VirtualNode;
import io.millrace.virtual.VirtualWorld;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.image.MetadataImage;
import org.junit.jupiter.api.Test;

/// What the audit log says, and what it leaves out.
class AuditLogTest {
  private static final Path DIRECTORY = Path.of("/audit");
  private static final Path FILE = DIRECTORY.resolve("audit.log");
  private static final InetAddress HERE = InetAddress.getLoopbackAddress();

  private final VirtualWorld world = VirtualWorld.builder(1).loops(1).build();
  private final VirtualNode node = world.node("node");
  private final ApiCaller client = ApiCaller.ofBroker();

  private AuditLog log(long fileBytes, int files) {
    AuditSettings settings = new AuditSettings(FILE.toString(), fileBytes, files, "");
    return Objects.requireNonNull(AuditLog.of(node, 7, settings, null));
  }

  private List<String> lines(Path file) throws IOException {
    world.runFor(1_000_000_000L);
    return new String(node.disk().read(file), StandardCharsets.UTF_8).lines().toList();
  }

  /// A line without its moment.
  private static String untimed(String line) {
    return line.replaceFirst("\"time\":\"[^\"]+\",", "");
  }

  private static KafkaPrincipal user(String name) {
    return new KafkaPrincipal(KafkaPrincipal.USER_TYPE, name);
  }

  @Test
  void signInsAreLines() throws IOException {
    AuditLog log = log(1 << 20, 2);

    log.signedIn(user("alice"), HERE, "CLIENTS", "SCRAM-SHA-512");
    log.refused(new RefusedSignIn(HERE, "CLIENTS", "bo\nb", "invalid credentials"));

    assertThat(lines(FILE))
        .map(AuditLogTest::untimed)
        .containsExactly(
            "{\"node\":7,\"event\":\"sign-in\",\"user\":\"User:alice\",\"address\":\"127.0.0.1\","
                + "\"listener\":\"CLIENTS\",\"mechanism\":\"SCRAM-SHA-512\",\"result\":\"NONE\"}",
            "{\"node\":7,\"event\":\"sign-in\",\"user\":\"User:bo\\nb\",\"address\":\"127.0.0.1\","
                + "\"listener\":\"CLIENTS\",\"result\":\"REFUSED\",\"why\":\"invalid credentials\"}");
    assertThat(log.written()).isEqualTo(2);
  }

  @Test
  void eventsSurviveAPowerFailureAlsoInRotatedFiles() throws IOException {
    AuditLog log = log(1, 3);
    for (String name : List.of("alice", "bob", "carol")) {
      log.signedIn(user(name), HERE, "CLIENTS", "PLAIN");
    }
    world.runFor(2_000_000_000L);

    node.powerOff();

    var disk = world.node("node").disk();
    assertThat(disk.read(DIRECTORY.resolve("audit.log.2"))).asString().contains("alice");
    assertThat(disk.read(DIRECTORY.resolve("audit.log.1"))).asString().contains("bob");
    assertThat(disk.read(FILE)).asString().contains("carol");
  }

  @Test
  void whatIsRefusedAgainAndAgainIsALineAMinute() throws IOException {
    AuditLog log = log(1 << 20, 2);
    Authorization audited = log.over(Rights.of((_, _, _) -> false));
    Caller caller = client.request(ApiKeys.PRODUCE, (short) 12).caller();

    for (int i = 0; i < 5_000; i++) {
      log.refused(new RefusedSignIn(HERE, "CLIENTS", "bob", "invalid credentials"));
      audited.allows(caller, AclOperation.WRITE, ResourceType.TOPIC, "closed");
    }
    assertThat(lines(FILE)).hasSize(2);
    world.runFor(60_000_000_000L);

    assertThat(lines(FILE).subList(2, 4))
        .allMatch(line -> line.endsWith("\"count\":4999}"))
        .anyMatch(line -> line.contains("User:bob"))
        .anyMatch(line -> line.contains("\"name\":\"closed\""));
    world.runFor(120_000_000_000L);
    assertThat(lines(FILE)).hasSize(4);
  }

  @Test
  void refusalsAreLinesWhereTheClientHasNamedTheResource() throws IOException {
    Authorization rights = Rights.of((_, _, name) -> name.equals("open"));
    Authorization audited = log(1 << 20, 2).over(rights);
    Caller caller = client.request(ApiKeys.PRODUCE, (short) 12).caller();

    assertThat(audited.allows(caller, AclOperation.WRITE, ResourceType.TOPIC, "open")).isTrue();
    assertThat(audited.allows(caller, AclOperation.WRITE, ResourceType.TOPIC, "closed")).isFalse();
    assertThat(
            audited.allows(
                caller, AclOperation.DESCRIBE, ResourceType.TOPIC, "unnamed", Refusal.QUIET))
        .isFalse();

    assertThat(lines(FILE))
        .singleElement()
        .asString()
        .contains(
            "\"event\":\"refusal\",\"user\":\"User:ANONYMOUS\"",
            "\"client\":\"test\",\"request\":\"Produce\",\"operation\":\"WRITE\","
                + "\"resource\":\"TOPIC\",\"name\":\"closed\"");
  }

  @Test
  void changesAreLinesWithTheirResults() throws Exception {
    ApiTable apis =
        audited(
            ApiTable.builder()
                .serve(ApiKeys.CREATE_TOPICS, (_, _, out) -> out.respond(created()))
                .serve(
                    ApiKeys.DELETE_TOPICS,
                    (_, _, out) -> out.fail(Errors.NOT_CONTROLLER.exception()))
                .build());
    CreateTopicsRequestData topics = new CreateTopicsRequestData();
    for (String name : List.of("made", "refused")) {
      topics
          .topics()
          .mustAdd(
              new CreateTopicsRequestData.CreatableTopic()
                  .setName(name)
                  .setNumPartitions(3)
                  .setReplicationFactor((short) 1));
    }

    client.ask(apis, ApiKeys.CREATE_TOPICS, 7, topics, CreateTopicsResponseData.class);
    client.ask(
        apis,
        ApiKeys.CREATE_TOPICS,
        7,
        topics.duplicate().setValidateOnly(true),
        CreateTopicsResponseData.class);
    client.ask(
        apis,
        ApiKeys.DELETE_TOPICS,
        5,
        new DeleteTopicsRequestData().setTopicNames(List.of("made")),
        DeleteTopicsResponseData.class);

    List<String> lines = lines(FILE);
    assertThat(lines).hasSize(3);
    assertThat(lines.get(0))
        .contains(
            "\"event\":\"change\"",
            "\"request\":\"CreateTopics\",\"resource\":\"TOPIC\",\"name\":\"made\","
                + "\"what\":\"partitions=3 replicas=1\",\"result\":\"NONE\"");
    assertThat(lines.get(1))
        .contains("\"name\":\"refused\"", "\"result\":\"TOPIC_AUTHORIZATION_FAILED\"");
    assertThat(lines.get(2))
        .contains(
            "\"request\":\"DeleteTopics\"", "\"name\":\"made\"", "\"result\":\"NOT_CONTROLLER\"");
  }

  private ApiTable audited(ApiTable apis) throws InvalidConfiguration {
    NodeConfig node =
        NodeConfig.parse(
            Map.of(
                "process.roles", "broker,controller",
                "node.id", "1",
                "listeners", "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
                "controller.listener.names", "CONTROLLER",
                "log.dirs", "/data"));
    // Changes in an empty cluster have no risk, so the review reads no usage.
    var reviewer = new Reviewer(() -> MetadataImage.EMPTY, node, null, null);
    var consent = new ConsentCheck(reviewer, Rights.of((_, _, _) -> true));
    return ChangeInterceptor.around(apis, consent, log(1 << 20, 2));
  }

  private static CreateTopicsResponseData created() {
    CreateTopicsResponseData response = new CreateTopicsResponseData();
    response.topics().mustAdd(new CreateTopicsResponseData.CreatableTopicResult().setName("made"));
    response
        .topics()
        .mustAdd(
            new CreateTopicsResponseData.CreatableTopicResult()
                .setName("refused")
                .setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code()));
    return response;
  }

  @Test
  void secretsStayOut() throws Exception {
    ApiTable apis =
        audited(
            ApiTable.builder()
                .serve(
                    ApiKeys.INCREMENTAL_ALTER_CONFIGS,
                    (_, _, out) -> out.respond(new IncrementalAlterConfigsResponseData()))
                .serve(
                    ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
                    (_, _, out) -> out.respond(new AlterUserScramCredentialsResponseData()))
                .build());
    IncrementalAlterConfigsRequestData configs = new IncrementalAlterConfigsRequestData();
    Map.of(ConfigResource.Type.BROKER, "ssl.key.password", ConfigResource.Type.TOPIC, "segment.ms")
        .forEach((type, key) -> configs.resources().mustAdd(setting(type, key)));

    client.ask(
        apis,
        ApiKeys.INCREMENTAL_ALTER_CONFIGS,
        1,
        configs,
        IncrementalAlterConfigsResponseData.class);
    client.ask(
        apis,
        ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
        0,
        new AlterUserScramCredentialsRequestData()
            .setUpsertions(
                List.of(
                    new AlterUserScramCredentialsRequestData.ScramCredentialUpsertion()
                        .setName("alice")
                        .setMechanism((byte) 2)
                        .setSaltedPassword("sesame".getBytes(StandardCharsets.UTF_8)))),
        AlterUserScramCredentialsResponseData.class);

    assertThat(String.join("\n", lines(FILE)))
        .contains("\"what\":\"ssl.key.password\"", "\"what\":\"segment.ms=sesame\"")
        .contains("\"name\":\"alice\",\"what\":\"SCRAM-SHA-512 set\"")
        .containsOnlyOnce("sesame");
  }

  private static IncrementalAlterConfigsRequestData.AlterConfigsResource setting(
      ConfigResource.Type type, String key) {
    var resource =
        new IncrementalAlterConfigsRequestData.AlterConfigsResource()
            .setResourceType(type.id())
            .setResourceName("1");
    resource
        .configs()
        .mustAdd(
            new IncrementalAlterConfigsRequestData.AlterableConfig()
                .setName(key)
                .setConfigOperation(OpType.SET.id())
                .setValue("sesame"));
    return resource;
  }

  @Test
  void whatClientsWriteIsNoCommandForATerminal() throws IOException {
    AuditLog log = log(1 << 20, 2);

    log.signedIn(user("a\"b\\\n\u001b[2J\u202eü😀"), HERE, "CLIENTS", "x".repeat(5_000));

    assertThat(lines(FILE))
        .singleElement()
        .asString()
        .contains("User:a\\\"b\\\\\\n\\u001b[2J\\u202eü😀\"")
        .hasSizeLessThan(2_500);
  }

  @Test
  void aFullFileMakesRoomAndTheOldestGoes() throws IOException {
    AuditLog log = log(400, 3);

    for (int i = 0; i < 20; i++) {
      log.signedIn(user("user-" + i), HERE, "CLIENTS", "PLAIN");
    }

    assertThat(String.join("", lines(FILE))).contains("user-19");
    assertThat(node.disk().list(DIRECTORY))
        .containsExactlyInAnyOrder("audit.log", "audit.log.1", "audit.log.2");
    assertThat(String.join("", lines(FILE.resolveSibling("audit.log.1")))).contains("user-17");
  }

  @Test
  void nobodyWaitsAndWhatIsLostIsCounted() throws IOException {
    AuditLog log = log(1 << 30, 2);
    int events = 40_000;

    // The log's own loop has no time meanwhile, as behind a slow disk.
    for (int i = 0; i < events; i++) {
      log.signedIn(user("alice"), HERE, "CLIENTS", "PLAIN");
    }
    assertThat(log.lost()).isPositive();
    List<String> lines = lines(FILE);

    assertThat(lines.getFirst()).contains("\"event\":\"lost\",\"count\":" + log.lost());
    assertThat(lines).hasSize((int) (events - log.lost() + 1));
  }

  @Test
  void withoutItsTopicSomeEventsWaitAndTheOthersAreCounted() {
    AuditTopic topic =
        new AuditTopic(node, new Peers(node, "NODES"), () -> MetadataImage.EMPTY, "audit", 7);
    AuditLog log =
        Objects.requireNonNull(
            AuditLog.of(node, 7, AuditSettings.of(Map.of(AuditSettings.TOPIC, "audit")), topic));
    int events = 40_000;

    for (int i = 0; i < events; i++) {
      log.signedIn(user("alice"), HERE, "CLIENTS", "PLAIN");
      if (i % 500 == 0) {
        world.runFor(1_000_000);
      }
    }
    world.runFor(5_000_000_000L);

    assertThat(log.written()).isGreaterThanOrEqualTo(events);
    assertThat(log.lost()).isBetween(1L, events - 10_000L);
  }

  @Test
  void settingsThatCannotBeAreNamed() {
    assertThatThrownBy(() -> AuditSettings.of(Map.of(AuditSettings.FILES, "0")))
        .hasMessage("audit.log.files must be a number from 1 to 1000");
    assertThat(AuditSettings.of(Map.of()).wanted()).isFalse();
  }
}
