package io.millrace.server.api.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.security.Authorization;
import io.millrace.security.Caller;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.Test;

class AllowedTopicsTest {

  private final List<String> asked = new ArrayList<>();
  private final AllowedTopics topics = new AllowedTopics(AclOperation.WRITE);
  private long version = 1;
  private boolean allowed = true;

  private final Authorization authorization =
      new Authorization() {
        @Override
        public long version() {
          return version;
        }

        @Override
        public boolean allows(
            Caller caller,
            AclOperation operation,
            ResourceType type,
            String name,
            Refusal refusal) {
          asked.add(caller.principal().getName() + " " + operation + " " + name);
          return allowed;
        }

        @Override
        public boolean allowsOnAny(Caller caller, AclOperation operation, ResourceType type) {
          return false;
        }
      };

  private boolean mayWrite(String user, String topic) {
    Caller caller =
        new Caller(
            ApiKeys.PRODUCE,
            new KafkaPrincipal(KafkaPrincipal.USER_TYPE, user),
            new ListenerName("PLAINTEXT"),
            SecurityProtocol.PLAINTEXT,
            InetAddress.getLoopbackAddress(),
            null,
            ClientInformation.EMPTY);
    return topics.allows(authorization, caller, topic);
  }

  @Test
  void theAuthorizerIsAskedOnceAboutEachTopic() {
    for (String topic : List.of("orders", "invoices", "orders", "invoices")) {
      assertThat(mayWrite("ann", topic)).isTrue();
    }
    assertThat(asked).containsExactly("ann WRITE orders", "ann WRITE invoices");
  }

  @Test
  void otherRightsAreLookedUpAnew() {
    mayWrite("ann", "orders");
    version++;
    allowed = false;
    assertThat(mayWrite("ann", "orders")).isFalse();
  }

  @Test
  void aRefusalIsAskedForEachTimeSinceItIsLogged() {
    allowed = false;
    assertThat(mayWrite("ann", "orders")).isFalse();
    assertThat(mayWrite("ann", "orders")).isFalse();
    assertThat(asked).hasSize(2);
  }

  @Test
  void whoSignsInAnewHasRightsOfTheirOwn() {
    mayWrite("ann", "orders");
    mayWrite("bob", "orders");
    assertThat(asked).containsExactly("ann WRITE orders", "bob WRITE orders");
  }

  @Test
  void rightsThatMayChangeAtAnyTimeAreNotKept() {
    version = Authorization.UNSTEADY;
    mayWrite("ann", "orders");
    mayWrite("ann", "orders");
    assertThat(asked).hasSize(2);
  }
}
