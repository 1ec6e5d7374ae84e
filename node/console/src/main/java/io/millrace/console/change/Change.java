package io.millrace.console.change;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.millrace.admin.change.ChangePlan;
import io.millrace.admin.text.Redaction;
import io.millrace.console.call.Visitor;
import java.util.function.Predicate;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// What somebody has changed, as a line of the audit log tells it.
///
/// @param who the user, without its type
/// @param before the former values
/// @param type of what was changed, as ACLs call it
record Change(
    long at,
    String who,
    @Nullable String from,
    String what,
    @Nullable String before,
    @JsonIgnore String type,
    @JsonIgnore String name) {

  /// @param detail the Kafka request that has applied the call, or the call itself
  static Change of(ChangeEvent call, ChangeEvent detail) {
    // A trim sends one request to each leader. For an operation other than `change`, such as a
    // restore, the request is only one of its steps.
    boolean isPartial =
        detail.request().equals("DeleteRecords")
            || !(call.id().isEmpty() || call.request().equals(ChangePlan.OPERATION.path()));
    ChangeEvent described = isPartial ? call : detail;
    return new Change(
        call.at(),
        call.user().substring(call.user().indexOf(':') + 1),
        call.address().isEmpty() ? null : call.address(),
        described.sentence(),
        detail.before().isEmpty() ? null : ChangeEvent.withUnits(detail.before()),
        call.resource(),
        call.name());
  }

  /// Without the names of hidden topics in a group's offsets.
  Change redacted(Predicate<String> isHiddenTopic) {
    return !type.equals("GROUP")
        ? this
        : new Change(
            at,
            who,
            from,
            Redaction.apply(what, isHiddenTopic),
            before == null ? null : Redaction.apply(before, isHiddenTopic),
            type,
            name);
  }

  /// Whether the visitor may know of what was changed. The sentence names it.
  boolean isSeenBy(Visitor visitor) {
    return switch (type) {
      case "TOPIC" -> visitor.may(AclOperation.DESCRIBE, ResourceType.TOPIC, name);
      case "GROUP" -> visitor.may(AclOperation.DESCRIBE, ResourceType.GROUP, name);
      default -> true;
    };
  }
}
