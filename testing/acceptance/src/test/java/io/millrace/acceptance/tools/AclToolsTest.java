package io.millrace.acceptance.tools;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Broker;
import io.millrace.acceptance.harness.Commands;
import io.millrace.acceptance.harness.KafkaTool;
import io.millrace.acceptance.harness.Program;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// `kafka-acls`, and what clients meet behind it. This listener signs nobody in, so that all
/// clients are User:ANONYMOUS, and an ACL for somebody else shuts them out.
class AclToolsTest {

  @RegisterExtension
  static final Broker broker =
      Broker.judged()
          .with("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer")
          .with("allow.everyone.if.no.acl.found", "true");

  @Test
  void anAclShutsOutWhomItDoesNotName() {
    String open = broker.clients().topic("acl-open", 1);
    String closed = broker.clients().topic("acl-closed", 1);

    assertThat(
            KafkaTool.ACLS.against(
                broker,
                "--add",
                "--allow-principal",
                "User:alice",
                "--operation",
                "Write",
                "--topic",
                closed))
        .contains("principal=User:alice, host=*, operation=WRITE, permissionType=ALLOW");

    Await.until(
        "the topic is hidden",
        () -> KafkaTool.TOPICS.against(broker, "--list").lines().toList(),
        topics -> topics.contains(open) && !topics.contains(closed));
    try (Producer<String, String> producer = broker.clients().producer()) {
      assertThat(producer.send(new ProducerRecord<>(open, "taken"))).succeedsWithin(Await.PATIENCE);
      assertThatThrownBy(() -> producer.send(new ProducerRecord<>(closed, "refused")).get())
          .isInstanceOf(ExecutionException.class)
          .hasCauseInstanceOf(TopicAuthorizationException.class);
    }

    KafkaTool.ACLS.against(broker, "--remove", "--force", "--topic", closed);

    assertThat(KafkaTool.ACLS.against(broker, "--list", "--topic", closed)).isBlank();
    Await.until(
        "the topic is seen again",
        () -> KafkaTool.TOPICS.against(broker, "--list").lines().toList(),
        topics -> topics.contains(closed));
  }

  @Test
  void aGroupThatBelongsToOthersIsClosed() {
    KafkaTool.ACLS.against(
        broker,
        "--add",
        "--allow-principal",
        "User:alice",
        "--operation",
        "All",
        "--group",
        "hers");

    Admin admin = broker.clients().admin();
    assertThatThrownBy(
            () -> admin.listConsumerGroupOffsets("hers").partitionsToOffsetAndMetadata().get())
        .hasCauseInstanceOf(GroupAuthorizationException.class);
  }

  /// `millrace acl` and `kafka-acls` read each other's ACLs.
  @Test
  void millraceAclDoesTheSame() {
    String topic = broker.clients().topic("acl-millrace", 1);

    assertThat(acl("allow", "alice", "consumer", "topic", topic, "group", "readers").out())
        .contains("added  allow User:alice read,describe topic " + topic)
        .contains("added  allow User:alice read group readers");
    acl("deny", "alice", "read", "topic", "acl-mill", "--prefix", "--host", "10.0.0.0/8");

    assertThat(KafkaTool.ACLS.against(broker, "--list", "--topic", topic))
        .contains("principal=User:alice, host=*, operation=READ, permissionType=ALLOW")
        .contains("principal=User:alice, host=*, operation=DESCRIBE, permissionType=ALLOW");
    assertThat(acl("list", "--topic", topic).out().lines())
        .containsExactly(
            "deny User:alice read topic 'acl-mill*' --host 10.0.0.0/8",
            "allow User:alice read,describe topic " + topic);
    assertThat(acl("check", "alice", "read", "topic", topic, "--host", "192.168.0.1").out())
        .startsWith("allowed");
    assertThat(millrace("check", "alice", "read", "topic", topic, "--host", "10.0.0.7"))
        .matches(run -> run.exitCode() == 1 && run.out().startsWith("denied"));

    assertThat(acl("remove", "alice", "all", "topic", topic).out()).startsWith("would be removed");
    assertThat(acl("remove", "alice", "all", "topic", topic, "--execute").out())
        .startsWith("removed  allow User:alice read,describe topic " + topic);
    assertThat(KafkaTool.ACLS.against(broker, "--list", "--topic", topic)).isBlank();
  }

  private static Program.Ended acl(String... words) {
    return millrace(words).expectSuccess();
  }

  private static Program.Ended millrace(String... words) {
    List<String> all = new ArrayList<>(List.of("acl"));
    all.addAll(List.of(words));
    all.addAll(List.of("-b", broker.bootstrap()));
    return Commands.run(all);
  }
}
