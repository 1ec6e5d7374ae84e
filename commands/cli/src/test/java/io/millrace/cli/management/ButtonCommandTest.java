package io.millrace.cli.management;

import static org.apache.kafka.common.security.scram.internals.ScramMechanism.forMechanismName;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.admin.client.Futures;
import io.millrace.admin.topic.TopicDeletion;
import io.millrace.cli.CommandRun;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.image.TopicImage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The command that a console dialog displays has the same effect as its button.
class ButtonCommandTest {
  /// A shell or an option parser could misread this name.
  private static final String GROUP = "-it's $HOME";

  private static ManagedNode node;

  @BeforeAll
  static void start(@TempDir Path dir) throws Exception {
    node = new ManagedNode(dir);
    node.createTopic("wide", 12);
    node.createTopic("other", 1);
    node.produce("wide", 0, 10, Duration.ZERO);
    node.produce("wide", 1, 10, Duration.ZERO);
    commit();
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  /// Makes the change by button and by command, each time after `prepare`, and checks the undo
  /// command if there is one.
  private static void assertSameEffect(String request, Runnable prepare, Callable<Object> state)
      throws Exception {
    prepare.run();
    Object before = state.call();
    JsonNode plan = node.plan(request);
    JsonNode done = node.apply(plan);
    assertThat(done.has("done")).as("%s %s", plan, done).isTrue();
    Object afterButton = state.call();
    assertThat(afterButton).isNotEqualTo(before);

    if (done.has("undo")) {
      run(done.get("undo").asText());
    } else {
      prepare.run();
    }
    assertThat(state.call()).as(done.toString()).isEqualTo(before);
    run(plan.get("command").asText());
    assertThat(state.call()).as(plan.toString()).isEqualTo(afterButton);
  }

  private static String run(String command) {
    CommandRun run = node.run(command);
    assertThat(run.status()).as("%s: %s", command, run.err()).isZero();
    return run.out();
  }

  private static void commit() {
    node.commit(GROUP, "wide", 0, 5);
    node.commit(GROUP, "wide", 1, 5);
    node.commit(GROUP, "other", 0, 3);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "`reset-group`,`to`:`start`,`topic`:`wide`",
        "`reset-group`,`to`:`end`",
        "`reset-group`,`to`:`time`,`time`:1001",
        "`reset-group`,`to`:`offset`,`offset`:`99`,`partitions`:[1]",
        "`reset-group`,`to`:`skip`,`topic`:`wide`,`partitions`:[0]",
        "`delete-group`"
      })
  void groups(String request) throws Exception {
    assertSameEffect(
        "`group`:`" + GROUP + "`,`kind`:" + request,
        ButtonCommandTest::commit,
        () -> node.admin.listConsumerGroupOffsets(GROUP).partitionsToOffsetAndMetadata().get());
  }

  @Test
  void topics() throws Exception {
    Callable<Object> state =
        () -> {
          TopicImage topic = node.image().topics().getTopic("-new");
          return topic == null
              ? "none"
              : topic.partitions().size() + run("millrace config describe -- topic -new");
        };
    assertSameEffect(
        "`kind`:`create-topic`,`name`:`-new`,`partitions`:2,`settings`:{`cleanup.policy`:`compact,delete`}",
        () -> {},
        state);
    assertSameEffect(
        "`kind`:`set`,`topic`:`-new`,`key`:`retention.ms`,`value`:-1", () -> {}, state);
    assertSameEffect(
        "`kind`:`set`,`topic`:`-new`,`key`:`cleanup.policy`,`value`:null", () -> {}, state);
    assertSameEffect(
        "`kind`:`empty-topic`,`name`:`-new`",
        () -> node.produce("-new", 1, 3, Duration.ZERO),
        () -> TopicDeletion.read(node.admin, "-new").plan());
    assertSameEffect(
        "`kind`:`delete-topic`,`name`:`gone`",
        () -> node.createTopic("gone", 1),
        () -> run("millrace topic list"));
  }

  @Test
  void records() throws Exception {
    node.createTopic("-target", 3);
    node.createTopic("dead", 1);
    Runnable prepare =
        () -> {
          run("millrace topic trim -o -1 --execute -- -target");
          run("printf %s '{\"key\":\"k\",\"value\":\"a b\"}' | millrace produce dead -i dump");
        };
    Callable<Object> state =
        () ->
            run("millrace consume --from-beginning -e --json -X fetch.max.wait.ms=10 -- -target")
                .replaceAll("\"(offset|timestamp)\":\\d+", "");
    assertSameEffect("`kind`:`send-back`,`from`:`dead`,`to`:`-target`", prepare, state);
    assertSameEffect(
        "`kind`:`send`,`topic`:`-target`,`partition`:1,`key`:`k`,`value`:`it's é`,`headers`:[{`name`:`h`,`value`:null}]",
        prepare,
        state);
    assertSameEffect(
        "`kind`:`send`,`topic`:`-target`,`from`:{`topic`:`dead`,`at`:`0.0`}", prepare, state);
  }

  @Test
  void brokerSettings() throws Exception {
    setBroker("default");
    setBroker("1");
    try (var _ = node.addBroker()) {
      node.awaitBrokers(2);
      setBroker("2");
    }
    node.awaitBrokers(1);
    // Otherwise the transaction log, which a later test creates, needs a replica on that broker.
    Futures.get(node.admin.unregisterBroker(2).all());
  }

  private static void setBroker(String id) throws Exception {
    assertSameEffect(
        "`kind`:`set-broker`,`broker`:`" + id + "`,`key`:`message.max.bytes`,`value`:`2000000`",
        () -> {},
        () -> run("millrace config describe broker " + id));
  }

  @Test
  void anAclWhoseLiteralNameEndsInAnAsteriskIsDeleted() throws Exception {
    assertSameEffect(
        "`kind`:`delete-acl`,`user`:`User:bob`,`allow`:true,`operation`:`READ`,`type`:`GROUP`,`name`:`a*`",
        () -> run("millrace acl allow bob read group 'a*' --literal"),
        () -> Set.copyOf(node.image().acls().acls().values()));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "`allow`:true,`operation`:`ALL`,`type`:`TOPIC`,`name`:`wide`",
        "`allow`:false,`operation`:`READ`,`type`:`TOPIC`,`name`:`wide`",
        "`allow`:true,`operation`:`READ`,`type`:`TOPIC`,`name`:`wide`,`host`:`10.0.0.7`",
        "`allow`:true,`operation`:`READ`,`type`:`TOPIC`,`name`:`wide`,`pattern`:`prefixed`",
        "`allow`:true,`operation`:`READ`,`type`:`GROUP`,`name`:`@@a* b`",
        "`allow`:true,`operation`:`ALTER_CONFIGS`,`type`:`CLUSTER`"
      })
  void aclsLeaveSimilarOnesAlone(String rule) throws Exception {
    run("millrace acl allow alice read topic wide");
    for (String kind : List.of("add-acl", "delete-acl")) {
      assertSameEffect(
          "`kind`:`" + kind + "`,`user`:`User:alice`," + rule,
          () -> {},
          () -> Set.copyOf(node.image().acls().acls().values()));
    }
  }

  @Test
  void users() throws Exception {
    Runnable twoMechanisms =
        () -> {
          for (var mechanism :
              List.of(ScramMechanism.SCRAM_SHA_256, ScramMechanism.SCRAM_SHA_512)) {
            Futures.get(
                node.admin
                    .alterUserScramCredentials(
                        List.of(
                            new UserScramCredentialUpsertion(
                                "b b", new ScramCredentialInfo(mechanism, 5_000), "old")))
                    .all());
          }
        };
    String add = "`kind`:`add-user`,`user`:`b b`,`password`:`secret`,`mechanism`:`SCRAM-SHA-256`";
    assertThat(node.plan(add).toString()).doesNotContain("secret");
    assertSameEffect(add, () -> {}, ButtonCommandTest::credentials);
    assertSameEffect(
        "`kind`:`set-password`,`user`:`b b`,`password`:`secret`",
        twoMechanisms,
        ButtonCommandTest::credentials);
    assertSameEffect(
        "`kind`:`delete-user`,`user`:`b b`", twoMechanisms, ButtonCommandTest::credentials);
  }

  /// Each stored credential, and whether it accepts the password `secret`.
  private static Set<List<Object>> credentials() throws Exception {
    Set<List<Object>> found = new HashSet<>();
    for (var users : node.image().scram().mechanisms().entrySet()) {
      var scram = new ScramFormatter(forMechanismName(users.getKey().mechanismName()));
      for (var stored : users.getValue().values()) {
        byte[] key =
            scram.serverKey(scram.saltedPassword("secret", stored.salt(), stored.iterations()));
        found.add(
            List.of(users.getKey(), stored.iterations(), Arrays.equals(key, stored.serverKey())));
      }
    }
    return found;
  }

  @Test
  void quotas() throws Exception {
    for (String value : List.of("`10MB`", "`2048`", "null")) {
      assertSameEffect(
          "`kind`:`set-quota`,`entity`:[`user`,`a b`,`client`,`default`],`key`:`producer_byte_rate`,`value`:"
              + value,
          () -> {},
          () -> run("millrace quota list"));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"empty-topic", "delete-topic"})
  void aPlanSparesARecreatedTopic(String kind) throws Exception {
    node.createTopic(kind, 1);
    node.produce(kind, 0, 1, Duration.ZERO);
    JsonNode plan = node.plan("`kind`:`%s`,`name`:`%s`".formatted(kind, kind));
    run("millrace topic delete " + kind);
    node.createTopic(kind, 1);
    assertThat(node.apply(plan).path("error").asText()).contains("recreated");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          `empty-topic`,`name`:`__consumer_offsets` | internal topic
          `create-topic`,`name`:`x`,`replicas`:65537 | takes a whole number
          `set-broker`,`broker`:`9`,`key`:`a` | does not exist
          `set-broker`,`broker`:`1`,`key`:`node.id`,`value`:`5` | dynamically
          `add-user`,`user`:`x` | A password has
          `delete-acl`,`allow`:true,`type`:`ANY` | no resource of type
          `set-quota`,`entity`:[`user`,`x`],`key`:`producer_byte_rate`,`value`:`much` | not a valid rate
          """)
  void badRequestsAreExplained(String request, String message) throws Exception {
    JsonNode plan = node.plan("`kind`:" + request);
    assertThat(plan.path("error").asText() + plan.path("blocked").asText()).contains(message);
  }
}
