package io.millrace.server.audit;

import io.millrace.security.Caller;
import io.millrace.security.Repeats;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// A request that was refused for lack of a right, by the names of its line. What is null stands
/// for many.
record MissingRight(
    @Nullable String user,
    @Nullable String address,
    @Nullable String listener,
    @Nullable String client,
    @Nullable String request,
    @Nullable String operation,
    @Nullable String resource,
    @Nullable String name)
    implements Repeats.Event<MissingRight> {

  private static final MissingRight OF_MANY =
      new MissingRight(null, null, null, null, null, null, null, null);

  static MissingRight of(Caller caller, AclOperation operation, ResourceType type, String name) {
    return new MissingRight(
        caller.principal().toString(),
        caller.address().getHostAddress(),
        caller.listener().value(),
        caller.clientId(),
        caller.requestName(),
        operation.name(),
        type.name(),
        name);
  }

  @Override
  public MissingRight broader() {
    return name == null
        ? OF_MANY
        : new MissingRight(user, address, listener, null, null, null, null, null);
  }

  AuditEvent in(AuditEvent event) {
    return event
        .with("user", user)
        .with("address", address)
        .with("listener", listener)
        .with("client", client)
        .with("request", request)
        .with("operation", operation)
        .with("resource", resource)
        .with("name", name);
  }
}
