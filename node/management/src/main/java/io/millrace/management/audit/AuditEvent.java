package io.millrace.management.audit;

import io.millrace.management.json.JsonLine;
import io.millrace.security.Caller;
import java.net.InetAddress;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// One line of the audit log: names and values, in their order.
final class AuditEvent {
  /// Clients choose some of the values. What is longer is cut.
  private static final int MOST_CHARACTERS = 2_000;

  private final JsonLine json = new JsonLine();

  /// @param kind `sign-in`, `refusal`, `change` or `lost`
  AuditEvent(long wallMs, int nodeId, String kind) {
    json.with("time", Instant.ofEpochMilli(wallMs).toString()).with("node", nodeId);
    with("event", kind);
  }

  /// A name that is null is left out.
  AuditEvent with(String name, @Nullable String value) {
    if (value != null) {
      json.with(
          name,
          value.length() <= MOST_CHARACTERS ? value : value.substring(0, MOST_CHARACTERS) + "…");
    }
    return this;
  }

  AuditEvent with(String name, long value) {
    json.with(name, value);
    return this;
  }

  AuditEvent from(InetAddress address, String listener) {
    return with("address", address.getHostAddress()).with("listener", listener);
  }

  AuditEvent by(Caller caller) {
    return with("user", caller.principal().toString())
        .with("certificate", caller.certificate())
        .from(caller.address(), caller.listener().value())
        .with("client", caller.clientId())
        .with("request", caller.requestName());
  }

  /// The line without its end.
  String line() {
    return json.toString();
  }
}
