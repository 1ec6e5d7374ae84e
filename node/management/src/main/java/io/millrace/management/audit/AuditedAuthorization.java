package io.millrace.management.audit;

import io.millrace.security.Authorization;
import io.millrace.security.Caller;
import java.util.Optional;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Plugin;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.authorizer.Authorizer;

/// Rights with an audit log. What is allowed costs one call more.
record AuditedAuthorization(Authorization rights, AuditLog audit) implements Authorization {

  @Override
  public Optional<Plugin<Authorizer>> plugin() {
    return rights.plugin();
  }

  @Override
  public long version() {
    return rights.version();
  }

  @Override
  public boolean allows(
      Caller caller, AclOperation operation, ResourceType type, String name, Refusal refusal) {
    boolean allowed = rights.allows(caller, operation, type, name, refusal);
    if (!allowed && refusal == Refusal.LOGGED) {
      audit.refused(caller, operation, type, name);
    }
    return allowed;
  }

  @Override
  public boolean allowsOnAny(Caller caller, AclOperation operation, ResourceType type) {
    return rights.allowsOnAny(caller, operation, type);
  }
}
