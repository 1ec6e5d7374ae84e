package io.millrace.management.audit;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The change of one resource, as the audit log records it. Must not contain secrets.
///
/// @param resource the resource type, as ACLs and configurations name it
/// @param name null if the request has none
/// @param what null if the API already describes the change
/// @param unset the keys in `what` that are removed; null if there are none
/// @param before the former values; null if there are none, or if they are unknown or secret
public record AuditedChange(
    String resource,
    @Nullable String name,
    @Nullable String what,
    Errors error,
    @Nullable String unset,
    @Nullable String before) {
  public AuditedChange(
      String resource, @Nullable String name, @Nullable String what, Errors error) {
    this(resource, name, what, error, null, null);
  }

  public static AuditedChange of(String resource, @Nullable String name, @Nullable String what) {
    return new AuditedChange(resource, name, what, Errors.NONE);
  }

  /// A change of values by key.
  ///
  /// @param set each as `KEY=VALUE`, or as `KEY` if the value may be a secret
  public static AuditedChange ofValues(
      String resource, String name, List<String> set, List<String> unset) {
    String what = Stream.concat(set.stream(), unset.stream()).collect(Collectors.joining(" "));
    return new AuditedChange(
        resource, name, what, Errors.NONE, unset.isEmpty() ? null : String.join(" ", unset), null);
  }

  /// @param values each as `KEY=VALUE`
  public AuditedChange withBefore(Stream<String> values) {
    String text = values.collect(Collectors.joining(" "));
    return new AuditedChange(resource, name, what, error, unset, text.isEmpty() ? null : text);
  }

  AuditedChange with(Errors other) {
    return new AuditedChange(resource, name, what, other, unset, before);
  }
}
