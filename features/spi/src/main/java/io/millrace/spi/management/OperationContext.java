package io.millrace.spi.management;

import io.millrace.admin.api.RequestParser;
import io.millrace.admin.text.Redaction;
import io.millrace.security.Authorization;
import io.millrace.security.Caller;
import java.util.Set;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/// The caller of an operation. Handlers use it to omit resources that the caller may not see.
public record OperationContext(
    Caller caller, Authorization authorization, Set<String> existingTopics) {

  /// A denial is not audited: the caller has not named the resource.
  public boolean may(AclOperation operation, ResourceType type, String name) {
    return caller.isNode()
        || authorization.allows(caller, operation, type, name, Authorization.Refusal.QUIET);
  }

  public boolean sees(ResourceType type, String name) {
    return may(AclOperation.DESCRIBE, type, name);
  }

  public boolean seesTopic(String topic) {
    return sees(ResourceType.TOPIC, topic);
  }

  /// Removes secrets from a message, and the names of topics that the caller may not describe.
  public String redact(String message) {
    return Redaction.apply(message, name -> existingTopics.contains(name) && !seesTopic(name));
  }

  /// For a resource that the caller has named. A denial is audited.
  ///
  /// @throws AuthorizationException if the ACL is missing
  public void require(AclOperation operation, ResourceType type, String name) {
    if (!caller.isNode() && !authorization.allows(caller, operation, type, name)) {
      Errors error =
          switch (type) {
            case TOPIC -> Errors.TOPIC_AUTHORIZATION_FAILED;
            case GROUP -> Errors.GROUP_AUTHORIZATION_FAILED;
            default -> Errors.CLUSTER_AUTHORIZATION_FAILED;
          };
      throw error.exception(
          "This operation requires "
              + operation
              + " on "
              + type
              + " "
              + RequestParser.quote(name)
              + ".");
    }
  }
}
