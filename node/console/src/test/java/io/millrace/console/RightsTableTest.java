package io.millrace.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.millrace.admin.change.Change;
import io.millrace.admin.change.Resources;
import io.millrace.admin.client.CallFailure;
import io.millrace.console.access.NodeClients;
import io.millrace.console.access.NodeRights;
import io.millrace.console.call.CallTrace;
import io.millrace.console.call.Routes;
import io.millrace.console.call.Visitor;
import io.millrace.console.records.HandWrittenCall;
import io.millrace.console.records.RecordSettings;
import io.millrace.server.Node;
import io.millrace.spi.management.OperationContext;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Producer;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Every call, asked by users who may do everything but one thing. The node's own authorizer
/// decides.
class RightsTableTest {

  private static final String TOPIC = "payroll";
  private static final String GROUP = "payday";

  /// Names of the same length that nothing has.
  private static final Map<String, String> NOBODY = Map.of(TOPIC, "nothing", GROUP, "no-one");

  /// What a user lacks, by the names of the columns below.
  private static final Map<String, List<AclBinding>> LACKING = new LinkedHashMap<>();

  static {
    lacking("topic", ResourceType.TOPIC, TOPIC, AclOperation.ALL);
    lacking("read", ResourceType.TOPIC, TOPIC, AclOperation.READ);
    lacking("write", ResourceType.TOPIC, TOPIC, AclOperation.WRITE);
    lacking("delete", ResourceType.TOPIC, TOPIC, AclOperation.DELETE);
    lacking("settings", ResourceType.TOPIC, TOPIC, AclOperation.DESCRIBE_CONFIGS);
    lacking("alter", ResourceType.TOPIC, TOPIC, AclOperation.ALTER_CONFIGS);
    lacking("group", ResourceType.GROUP, GROUP, AclOperation.ALL);
    lacking("move", ResourceType.GROUP, GROUP, AclOperation.READ);
    lacking("cluster", ResourceType.CLUSTER, "kafka-cluster", AclOperation.ALL);
  }

  private static void lacking(
      String column, ResourceType type, String name, AclOperation operation) {
    List<AclBinding> rules = new ArrayList<>();
    for (String each : List.of(name, NOBODY.getOrDefault(name, name))) {
      rules.add(rule("no-" + column, type, each, operation, false));
    }
    LACKING.put(column, rules);
  }

  private static AclBinding rule(
      String user, ResourceType type, String name, AclOperation operation, boolean allow) {
    return new AclBinding(
        new ResourcePattern(type, name, PatternType.LITERAL),
        new AccessControlEntry(
            "User:" + user,
            "*",
            operation,
            allow ? AclPermissionType.ALLOW : AclPermissionType.DENY));
  }

  /// `all`: as for somebody who may do everything. `less`: without what the right is about. `404`:
  /// the same words as for a name that nothing has. `no`: a plan that is blocked.
  private static final String TABLE =
      """
      call                                   | topic | read | write | delete | settings | alter | group | move | cluster
      session                                | all   | all  | all   | all    | all      | all   | all   | all  | all
      overview                               | less  | all  | all   | all    | all      | all   | less  | all  | less
      topics                                 | less  | all  | all   | all    | all      | all   | less  | all  | all
      topic name=payroll                     | 404   | all  | all   | all    | all      | all   | less  | all  | all
      topic/settings name=payroll            | 404   | all  | all   | all    | 403      | all   | all   | all  | all
      topic/keys name=payroll                | 404   | 403  | all   | all    | all      | all   | all   | all  | all
      groups                                 | less  | all  | all   | all    | all      | all   | less  | all  | all
      group id=payday                        | less  | all  | all   | all    | all      | all   | 404   | all  | all
      brokers                                | all   | all  | all   | all    | all      | all   | all   | all  | less
      clients                                | all   | all  | all   | all    | all      | all   | all   | all  | 403
      links                                  | all   | all  | all   | all    | all      | all   | all   | all  | 403
      access                                 | all   | all  | all   | all    | all      | all   | all   | all  | 403
      changes                                | less  | all  | all   | all    | all      | all   | less  | all  | 403
      find q=pay                             | less  | all  | all   | all    | all      | all   | less  | all  | all
      messages topic=payroll                 | 404   | 403  | all   | all    | all      | all   | all   | all  | all
      message topic=payroll at=0.0           | 404   | 403  | all   | all    | all      | all   | all   | all  | all
      messages/export topic=payroll          | 404   | 403  | all   | all    | all      | all   | all   | all  | all
      plan {"kind":"set","topic":"payroll","key":"retention.ms","value":"9"} | 404 | all | all | all | 403 | no | less | all | all
      plan {"kind":"delete-topic","name":"payroll"}                 | 404 | all | all | 403 | all | all | less | all | all
      plan {"kind":"send","topic":"payroll","value":"x"}            | 404 | all | 403 | all | all | all | all | all | all
      plan {"kind":"send-back","from":"payroll","to":"open"}        | 404 | 403 | all | all | all | all | all | all | all
      plan {"kind":"send-back","from":"open","to":"payroll"}        | 404 | all | 403 | all | all | all | all | all | all
      plan {"kind":"reset-group","group":"payday","to":"start"}     | 400 | 400 | all | all | all | all | 404 | 403 | all
      plan {"kind":"empty-topic","name":"payroll"}                  | 404 | all | all | 403 | all | all | less | all | all
      plan {"kind":"delete-group","group":"payday"}                 | all | all | all | all | all | all | 404 | all | all
      broker/settings id=1                                          | all | all | all | all | all | all | all | all | 403
      plan {"kind":"set-broker","broker":"1","key":"log.retention.ms"} | all | all | all | all | all | all | all | all | 403
      plan {"kind":"add-acl","user":"x","allow":true,"operation":"ALL","type":"CLUSTER"} | all | all | all | all | all | all | all | all | 403
      plan {"kind":"delete-acl","user":"User:x","allow":true,"operation":"ALL","type":"CLUSTER"} | all | all | all | all | all | all | all | all | 403
      plan {"kind":"add-user","user":"x","password":"y"}            | all | all | all | all | all | all | all | all | 403
      plan {"kind":"set-password","user":"x","password":"y"}        | all | all | all | all | all | all | all | all | 403
      plan {"kind":"delete-user","user":"x"}                        | all | all | all | all | all | all | all | all | 403
      plan {"kind":"set-quota","entity":["user","x"],"key":"request_percentage"} | all | all | all | all | all | all | all | all | 403
      """;

  private record Answer(int status, String text, List<CallTrace.Denial> audited) {}

  @Test
  void eachCallTellsAndDoesWhatTheVisitorMay(@TempDir Path dir) throws Exception {
    Path audit = dir.resolve("audit");
    try (Node node = start(dir)) {
      try (NodeClients clients = new NodeClients(node.view())) {
        fill(clients);
        awaitText(audit, "CreateAcls");
        Routes routes =
            WebConsole.routes(node.view(), clients, RecordSettings.of(Map.of()), "1", "password");
        // The overview does not wait for the first look at the groups.
        ask(node, routes, "all", "groups");
        List<String> faults = new ArrayList<>();
        String[] lines = TABLE.split("\n");
        for (String line : List.of(lines).subList(1, lines.length)) {
          judge(node, routes, lines[0].split("\\|"), line.split("\\|"), dir, faults);
        }
        assertThat(faults).isEmpty();
      }
    }
  }

  @Test
  void theOverviewClaimsNothingThatTheVisitorMayNotSee(@TempDir Path dir) throws Exception {
    try (Node node = start(dir);
        NodeClients clients = new NodeClients(node.view())) {
      clients.admin().createTopics(List.of(new NewTopic(TOPIC, 1, (short) 1))).all().get();
      Routes routes =
          WebConsole.routes(node.view(), clients, RecordSettings.of(Map.of()), "1", "password");

      assertThat(ask(node, routes, "stranger", "overview").text)
          .contains("There is no topic that you may see.")
          .doesNotContain("All is well");
    }
  }

  @Test
  void theTrashNeedsThePermissionsOfTheOriginal(@TempDir Path dir) throws Exception {
    try (Node node = start(dir);
        NodeClients clients = new NodeClients(node.view())) {
      fill(clients);
      clients.admin().deleteTopics(List.of(TOPIC)).all().get();
      while (node.view().image().topics().getTopic(TOPIC) != null) {
        Thread.yield();
      }
      Routes routes =
          WebConsole.routes(node.view(), clients, RecordSettings.of(Map.of()), "1", "password");
      String restore = "plan {\"kind\":\"restore-trash\",\"id\":\"payroll\"}";
      String purge = restore.replace("restore", "purge");

      assertThat(ask(node, routes, "all", "trash").text).contains(TOPIC);
      assertThat(ask(node, routes, "no-topic", "trash").text).doesNotContain(TOPIC);
      assertThat(ask(node, routes, "all", restore).text).contains("offsets 0..0");
      assertThat(ask(node, routes, "no-group", restore).text).contains(TOPIC).doesNotContain(GROUP);
      assertThat(ask(node, routes, "no-topic", restore).status).isEqualTo(404);
      assertThat(ask(node, routes, "no-read", restore.replace("}", ",\"as\":\"mine\"}")).status)
          .isEqualTo(403);
      assertThat(ask(node, routes, "no-write", restore).status).isEqualTo(403);
      assertThat(ask(node, routes, "no-delete", restore).status).isEqualTo(403);
      assertThat(ask(node, routes, "no-read", purge).status).isEqualTo(200);
      assertThat(ask(node, routes, "no-delete", purge).status).isEqualTo(403);
    }
  }

  @Test
  void aChangeSentAsTheNodeIsAuthorizedAndAuditedAsTheUser(@TempDir Path dir) throws Exception {
    Path audit = dir.resolve("audit");
    try (Node node = start(dir);
        NodeClients clients = new NodeClients(node.view())) {
      fill(clients);
      var reset = new Change.ResetOffsets(GROUP, Map.of(new TopicPartition(TOPIC, 0), 1L));
      var settings = new Change.Configure(Resources.broker(2), Map.of("k", "v"), List.of());
      assertDenied(node, "no-delete", new Change.Trim(TOPIC, Map.of(0, 1L)), "DELETE on TOPIC");
      assertDenied(node, "no-group", new Change.DeleteGroup(GROUP), "DELETE on GROUP");
      assertDenied(node, "no-move", reset, "READ on GROUP");
      assertDenied(node, "no-read", reset, "READ on TOPIC");
      assertDenied(node, "no-cluster", settings, "ALTER_CONFIGS on CLUSTER");

      Routes routes =
          WebConsole.routes(node.view(), clients, RecordSettings.of(Map.of()), "1", "password");
      String table =
          """
          reset-group  | OffsetCommit  | GROUP | payday  | ,"what":"offsets {payroll-0=1}"
          delete-group | DeleteGroups  | GROUP | payday  | ,"what":""
          empty-topic  | DeleteRecords | TOPIC | payroll | ,"what":"delete 1 record"
          delete-topic | DeleteTopics  | TOPIC | payroll |
          """;
      var request = JsonNodeFactory.instance.objectNode();
      request.put("group", GROUP).put("name", TOPIC).put("to", "end");
      for (String line : table.lines().toList()) {
        String[] row = line.split(" *\\| *", -1);
        routes.planner(row[0]).plan(visitor(node, "all"), request).work().run((_, _) -> {});
        awaitText(
            audit,
            """
            "user":"User:all","address":"127.0.0.1","listener":"CONSOLE","client":"console",\
            "request":"%s","resource":"%s","name":"%s"%s,"result":"NONE"}
            """
                .formatted(row[1], row[2], row[3], row[4]));
      }
      awaitText(audit, "\"client\":\"console-1\",\"request\":\"DeleteRecords\"");

      request.put("topic", "open").put("name", "open");
      request.put("key", "change.consent.required").put("value", "true");
      for (String kind : List.of("set", "empty-topic")) {
        routes.planner(kind).plan(visitor(node, "all"), request).work().run((_, _) -> {});
      }
      awaitText(audit, "console accept=loses-records\",\"request\":\"DeleteRecords");
    }
  }

  private static void assertDenied(Node node, String user, Change change, String acl) {
    var caller = NodeRights.caller(visitor(node, user), ApiKeys.METADATA);
    var context = new OperationContext(caller, node.view().rights(), Set.of());
    assertThatThrownBy(() -> node.view().changes().applyReviewed(context, change, List.of()))
        .hasMessageContaining(acl);
  }

  private static Node start(Path dir) throws Exception {
    return TestNodes.start(
        dir.resolve("data"),
        Map.of(
            "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users", "User:ANONYMOUS",
            "audit.log.file", dir.resolve("audit").toString()),
        List.of());
  }

  private static Visitor visitor(Node node, String user) {
    var principal = new KafkaPrincipal(KafkaPrincipal.USER_TYPE, user);
    return new Visitor(
        principal, InetAddress.getLoopbackAddress(), false, new NodeRights(node.view()));
  }

  private static void fill(NodeClients clients) throws Exception {
    Admin admin = clients.admin();
    admin
        .createTopics(
            List.of(new NewTopic(TOPIC, 1, (short) 1), new NewTopic("open", 1, (short) 1)))
        .all()
        .get();
    long hourAgo = System.currentTimeMillis() - 3_600_000;
    try (Producer<byte[], byte[]> producer = clients.producer(Map.of())) {
      for (String topic : List.of(TOPIC, "open")) {
        byte[] value = "secret".getBytes(StandardCharsets.UTF_8);
        producer.send(new ProducerRecord<>(topic, 0, hourAgo, null, value)).get();
      }
    }
    admin
        .alterConsumerGroupOffsets(
            GROUP, Map.of(new TopicPartition(TOPIC, 0), new OffsetAndMetadata(0)))
        .all()
        .get();
    List<AclBinding> rules = new ArrayList<>();
    for (ResourceType type : List.of(ResourceType.TOPIC, ResourceType.GROUP)) {
      rules.add(rule("*", type, "*", AclOperation.ALL, true));
    }
    rules.add(rule("*", ResourceType.CLUSTER, "kafka-cluster", AclOperation.ALL, true));
    LACKING.values().forEach(rules::addAll);
    admin.createAcls(rules).all().get();
  }

  /// The audit log is written a moment later.
  private static void awaitText(Path file, String text) throws IOException {
    long beganNanos = System.nanoTime();
    while (!Files.exists(file) || !Files.readString(file).contains(text)) {
      assertThat(System.nanoTime() - beganNanos).isLessThan(TimeUnit.SECONDS.toNanos(30));
      Thread.yield();
    }
  }

  private static void judge(
      Node node, Routes routes, String[] columns, String[] row, Path dir, List<String> faults)
      throws Exception {
    String call = row[0].strip();
    Answer whole = ask(node, routes, "all", call);
    if (whole.status != 200) {
      faults.add(call + " is refused to those who may do everything: " + whole);
    }
    for (int i = 1; i < row.length; i++) {
      String lacks = columns[i].strip();
      Answer answer = ask(node, routes, "no-" + lacks, call);
      String secret =
          switch (lacks) {
            case "group", "move" -> GROUP;
            case "cluster" -> dir.toString();
            default -> TOPIC;
          };
      String wanted = row[i].strip();
      boolean fits =
          switch (wanted) {
            case "all" ->
                answer.status == 200 && answer.text.contains(secret) == whole.text.contains(secret);
            case "less" ->
                answer.status == 200
                    && whole.text.contains(secret)
                    && !answer.text.contains(secret);
            case "no" -> answer.status == 200 && answer.text.contains("\"blocked\"");
            case "404" -> {
              String other = Objects.requireNonNull(NOBODY.get(secret));
              Answer none = ask(node, routes, "no-" + lacks, call.replace(secret, other));
              yield answer.status == 404 && answer.text.replace(secret, other).equals(none.text);
            }
            default -> answer.status == Integer.parseInt(wanted);
          };
      if (answer.audited.size() != (answer.status == 200 ? 0 : 1)
          || answer.audited.contains(null)) {
        faults.add(call + " without " + lacks + " is audited wrongly: " + answer);
      }
      if (!fits) {
        faults.add(call + " without " + lacks + " is not " + wanted + ": " + answer);
      }
    }
  }

  private static Answer ask(Node node, Routes routes, String user, String line) throws Exception {
    Visitor visitor = visitor(node, user);
    String path = line.split(" ")[0];
    boolean change = path.equals("plan");
    String rest = line.substring(path.length()).strip();
    String[] parameters = change || rest.isEmpty() ? new String[0] : rest.split("[ =]");
    HandWrittenCall call = HandWrittenCall.by(visitor, parameters).with(change ? rest : "{}");
    List<CallTrace.Denial> audited = new ArrayList<>();
    try {
      call.answeredBy(
          CallTrace.audited(
              path, routes.handler(!change, path), (_, _, _, denial, _) -> audited.add(denial)));
      return new Answer(200, call.lines + call.file(), audited);
    } catch (CallFailure e) {
      return new Answer(e.status(), String.valueOf(e.getMessage()), audited);
    }
  }
}
