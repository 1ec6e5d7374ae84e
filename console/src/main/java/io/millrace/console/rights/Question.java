package io.millrace.console.rights;

import io.millrace.admin.acl.AclWords;
import io.millrace.admin.acl.Verdict;
import io.millrace.admin.client.CallFailure;
import io.millrace.console.call.Call;
import io.millrace.console.call.Visitor;
import java.util.List;
import java.util.Locale;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.utils.internals.SecurityUtils;
import org.jspecify.annotations.Nullable;

/// May this user do that?
///
/// @param host the address from which the user comes
record Question(
    KafkaPrincipal user, AclOperation operation, ResourceType type, String name, String host) {

  /// The question that a call asks; null where it is not complete.
  static @Nullable Question of(Call call) throws CallFailure {
    String user = text(call, "user");
    String operation = text(call, "operation");
    String type = text(call, "type");
    if (user.isEmpty() || operation.isEmpty() || type.isEmpty()) {
      return null;
    }
    AclOperation asked = AclOperation.fromString(operation.toUpperCase(Locale.ROOT));
    ResourceType kind = ResourceType.fromString(type.toUpperCase(Locale.ROOT));
    if (asked.isUnknown() || asked == AclOperation.ANY) {
      throw CallFailure.badRequest("There is no operation " + operation);
    }
    if (kind.isUnknown() || kind == ResourceType.ANY) {
      throw CallFailure.badRequest("There is no resource " + type);
    }
    String name = kind == ResourceType.CLUSTER ? Resource.CLUSTER_NAME : text(call, "name");
    return name.isEmpty()
        ? null
        : new Question(
            SecurityUtils.parseKafkaPrincipal(AclWords.principal(user)),
            asked,
            kind,
            name,
            call.visitor().address().getHostAddress());
  }

  /// The decision of the node's authorizer, with the ACLs that explain it.
  Verdict verdict(Visitor visitor, List<AclBinding> acls) {
    var resource = new ResourcePattern(type, name, PatternType.LITERAL);
    boolean allowed =
        Verdict.candidates(operation, resource).stream()
            .anyMatch(it ->
                visitor
                    .rights()
                    .allow(user, visitor.address(), operation, it.resourceType(), it.name()));
    return Verdict.of(acls, user.toString(), operation, resource, host).withDecision(allowed);
  }

  static String text(Call call, String name) {
    String value = call.parameter(name);
    return value == null ? "" : value.strip();
  }
}
