package io.millrace.management.audit;

import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The change of one resource, as the audit log records it. Must not contain secrets.
///
/// @param resource the resource type, as ACLs and configurations name it
/// @param name null if the request has none
/// @param what null if the API already describes the change
public record AuditedChange(
    String resource, @Nullable String name, @Nullable String what, Errors error) {

  public static AuditedChange of(String resource, @Nullable String name, @Nullable String what) {
    return new AuditedChange(resource, name, what, Errors.NONE);
  }

  AuditedChange with(Errors other) {
    return new AuditedChange(resource, name, what, other);
  }
}
