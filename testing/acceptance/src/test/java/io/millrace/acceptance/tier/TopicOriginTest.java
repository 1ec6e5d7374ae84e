package io.millrace.acceptance.tier;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.LocalCluster;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Suite;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// The request by which a restore creates a topic, from other senders.
@OnlyMillrace
class TopicOriginTest {
  @RegisterExtension
  static final LocalCluster NODE =
      LocalCluster.ofOne(
          Suite.scratchDirectory("origin").resolve("node"),
          "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
          "allow.everyone.if.no.acl.found=true");

  private final Clients clients = new Clients(NODE.bootstrap());

  @AfterEach
  void close() {
    clients.close();
  }

  @Test
  void aTopicsIdIsChosenOnlyOnceAndOnlyByWhoMayAlterTheCluster() {
    String origin = Uuid.randomUuid() + ":5:0";
    createFrom(origin);
    assertThatThrownBy(() -> createFrom(origin)).isInstanceOf(TopicExistsException.class);
    for (String bad :
        List.of("", Uuid.METADATA_TOPIC_ID + ":5:0", Uuid.randomUuid() + ":5:" + Long.MAX_VALUE)) {
      assertThatThrownBy(() -> createFrom(bad)).isInstanceOf(InvalidConfigurationException.class);
    }

    var whole = new ResourcePattern(ResourceType.CLUSTER, "kafka-cluster", PatternType.LITERAL);
    Clients.get(
        clients
            .admin()
            .createAcls(
                List.of(
                    new AclBinding(
                        whole,
                        new AccessControlEntry(
                            "User:*", "*", AclOperation.ALL, AclPermissionType.ALLOW)),
                    new AclBinding(
                        whole,
                        new AccessControlEntry(
                            "User:*", "*", AclOperation.ALTER, AclPermissionType.DENY))))
            .all());
    Await.untilAsserted(
        "the controller refuses",
        () ->
            assertThatThrownBy(() -> createFrom(Uuid.randomUuid() + ":5:0"))
                .isInstanceOf(ClusterAuthorizationException.class));
  }

  private void createFrom(String origin) {
    clients.create(
        new NewTopic(Suite.unique("restored"), 1, (short) 1)
            .configs(Map.of("millrace.restored.from", origin)));
  }
}
