package io.millrace.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.security.Authorization.Refusal;
import java.net.InetAddress;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.metadata.authorizer.ClusterMetadataAuthorizer;
import org.apache.kafka.metadata.authorizer.StandardAcl;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PluggedAuthorizationTest {

  private final PluggedAuthorization authorization =
      PluggedAuthorization.of(
          StandardAuthorizer.class.getName(),
          Map.of("super.users", "User:root;User:node"),
          Time.SYSTEM,
          "broker");

  PluggedAuthorizationTest() {
    ClusterMetadataAuthorizer acls =
        (ClusterMetadataAuthorizer) authorization.plugin().orElseThrow().get();
    acls.loadSnapshot(
        Map.of(
            new Uuid(1, 1),
            new StandardAcl(
                ResourceType.TOPIC,
                "orders",
                PatternType.PREFIXED,
                "User:alice",
                "10.0.0.0/8",
                AclOperation.READ,
                AclPermissionType.ALLOW)));
    acls.completeInitialLoad();
  }

  @AfterEach
  void close() {
    authorization.close();
  }

  private static Caller caller(String user, String address) {
    return new Caller(
        ApiKeys.FETCH,
        new KafkaPrincipal(KafkaPrincipal.USER_TYPE, user),
        new ListenerName("PLAINTEXT"),
        SecurityProtocol.PLAINTEXT,
        InetAddress.ofLiteral(address),
        null,
        ClientInformation.EMPTY);
  }

  private boolean reads(String user, String address, String topic) {
    return authorization.allows(
        caller(user, address), AclOperation.READ, ResourceType.TOPIC, topic, Refusal.LOGGED);
  }

  @Test
  void anAclCountsForItsUserItsAddressesAndItsTopics() {
    assertThat(reads("alice", "10.1.2.3", "orders-eu")).isTrue();
    assertThat(reads("alice", "11.1.2.3", "orders-eu")).isFalse();
    assertThat(reads("alice", "10.1.2.3", "invoices")).isFalse();
    assertThat(reads("bob", "10.1.2.3", "orders-eu")).isFalse();
    assertThat(
            authorization.operations(caller("alice", "10.1.2.3"), ResourceType.TOPIC, "orders-eu"))
        .isEqualTo(1 << AclOperation.READ.code() | 1 << AclOperation.DESCRIBE.code());
  }

  @Test
  void superUsersMayDoEverything() {
    assertThat(reads("root", "11.1.2.3", "invoices")).isTrue();
    assertThat(authorization.allowsOnCluster(caller("node", "::1"), AclOperation.CLUSTER_ACTION))
        .isTrue();
  }

  @Test
  void anyTopicWillDoForARightToWriteAnywhere() {
    Caller alice = caller("alice", "10.1.2.3");

    assertThat(authorization.allowsOnAny(alice, AclOperation.READ, ResourceType.TOPIC)).isTrue();
    assertThat(authorization.allowsOnAny(alice, AclOperation.WRITE, ResourceType.TOPIC)).isFalse();
  }

  @Test
  void aUserNamedLikeEverybodyMayDoNothing() {
    assertThat(reads("*", "10.1.2.3", "orders-eu")).isFalse();
  }

  @Test
  void saysWhyAnAuthorizerCannotBeUsed() {
    for (String name : Set.of("com.example.Missing", "java.lang.String")) {
      assertThatThrownBy(() -> PluggedAuthorization.of(name, Map.of(), Time.SYSTEM, "broker"))
          .isInstanceOf(ConfigException.class)
          .hasMessageContaining(name);
    }
    assertThatThrownBy(() ->
            PluggedAuthorization.of(
                StandardAuthorizer.class.getName(),
                Map.of("super.users", "no-type"),
                Time.SYSTEM,
                "broker"))
        .hasMessageContainingAll("authorizer.class.name", "no-type");
  }
}
