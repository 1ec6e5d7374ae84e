package io.millrace.admin.acl;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.metadata.authorizer.StandardAcl;
import org.junit.jupiter.api.Test;

class DecidingRuleTest {

  private static AclBinding acl(
      String user, String host, AclPermissionType permission, AclOperation operation, String name) {
    return new StandardAcl(
            ResourceType.TOPIC,
            name.replace("…", ""),
            name.endsWith("…") ? PatternType.PREFIXED : PatternType.LITERAL,
            "User:" + user,
            host,
            operation,
            permission)
        .toBinding();
  }

  private static AclBinding allow(String user, AclOperation operation, String name) {
    return acl(user, "*", AclPermissionType.ALLOW, operation, name);
  }

  private static AclBinding deciding(
      List<AclBinding> acls, String user, AclOperation operation, String topic) {
    var resource = new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL);
    return Verdict.of(acls, "User:" + user, operation, resource, "10.0.0.7").by().stream()
        .findFirst()
        .orElse(null);
  }

  @Test
  void aRuleForTheNameOrItsBeginningDecides() {
    AclBinding all = allow("billing", AclOperation.READ, "orders…");
    AclBinding one = allow("billing", AclOperation.WRITE, "invoices");
    List<AclBinding> acls = List.of(all, one);

    assertThat(deciding(acls, "billing", AclOperation.READ, "orders.eu")).isEqualTo(all);
    assertThat(deciding(acls, "billing", AclOperation.WRITE, "invoices")).isEqualTo(one);
    assertThat(deciding(acls, "billing", AclOperation.WRITE, "invoices.eu")).isNull();
    assertThat(deciding(acls, "alice", AclOperation.READ, "orders.eu")).isNull();
  }

  @Test
  void aRefusalWins() {
    AclBinding refusal = acl("*", "10.0.0.0/24", AclPermissionType.DENY, AclOperation.ALL, "*");
    List<AclBinding> acls = List.of(allow("billing", AclOperation.READ, "orders"), refusal);

    assertThat(deciding(acls, "billing", AclOperation.READ, "orders")).isEqualTo(refusal);
  }

  @Test
  void whoMayWriteMayDescribe() {
    AclBinding write = allow("billing", AclOperation.WRITE, "orders");
    AclBinding noWrites = acl("billing", "*", AclPermissionType.DENY, AclOperation.WRITE, "orders");

    assertThat(deciding(List.of(write), "billing", AclOperation.DESCRIBE, "orders"))
        .isEqualTo(write);
    assertThat(deciding(List.of(noWrites), "billing", AclOperation.DESCRIBE, "orders")).isNull();
  }
}
