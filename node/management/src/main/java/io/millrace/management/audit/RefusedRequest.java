package io.millrace.management.audit;

import io.millrace.security.Caller;
import io.millrace.security.Repeats;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// The fields of a `refusal` event. A null field is omitted: it is unknown, or the event is a
/// summary.
///
/// @param call the HTTP call, if the request came through the console's listener
public record RefusedRequest(
    @Nullable String user,
    @Nullable String certificate,
    @Nullable String address,
    @Nullable String listener,
    @Nullable String client,
    @Nullable String request,
    @Nullable String operation,
    @Nullable String resource,
    @Nullable String name,
    @Nullable String call,
    @Nullable String why)
    implements Repeats.Event<RefusedRequest> {

  private static final RefusedRequest OF_MANY =
      new RefusedRequest(null, null, null, null, null, null, null, null, null, null, null);

  static RefusedRequest of(Caller caller, AclOperation operation, ResourceType type, String name) {
    return new RefusedRequest(
        caller.principal().toString(),
        caller.certificate(),
        caller.address().getHostAddress(),
        caller.listener().value(),
        caller.clientId(),
        caller.requestName(),
        operation.name(),
        type.name(),
        name,
        null,
        null);
  }

  @Override
  public RefusedRequest broader() {
    return request == null
        ? OF_MANY
        : new RefusedRequest(
            user, certificate, address, listener, null, null, null, null, null, null, null);
  }

  AuditEvent in(AuditEvent event) {
    return event
        .with("user", user)
        .with("certificate", certificate)
        .with("address", address)
        .with("listener", listener)
        .with("client", client)
        .with("request", request)
        .with("operation", operation)
        .with("resource", resource)
        .with("name", name)
        .with("call", call)
        .with("why", why);
  }
}
