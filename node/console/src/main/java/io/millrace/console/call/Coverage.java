package io.millrace.console.call;

import com.fasterxml.jackson.annotation.JsonValue;
import io.millrace.admin.text.Counts;
import java.util.Collection;
import java.util.Locale;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// Says whether a list or figure is all that there is. A page may say "none" only if it is
/// complete.
///
/// @param reason whole sentences; null if it is complete
public record Coverage(State state, @Nullable String reason) {
  public static final Coverage COMPLETE = new Coverage(State.COMPLETE, null);

  /// From the best to the worst.
  public enum State {
    COMPLETE,
    /// A filter of the request, or the user's ACLs, may hide rows.
    FILTERED,
    CUT,
    /// Rows may be missing because a node did not respond.
    FAILED,
    FORBIDDEN;

    @JsonValue
    String json() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public static Coverage filtered(String reason) {
    return new Coverage(State.FILTERED, reason);
  }

  public static Coverage cut(String reason) {
    return new Coverage(State.CUT, reason);
  }

  public static Coverage failed(String reason) {
    return new Coverage(State.FAILED, reason);
  }

  public static Coverage forbidden(String reason) {
    return new Coverage(State.FORBIDDEN, reason);
  }

  /// For a user without this permission on the cluster.
  public static Coverage needs(AclOperation operation) {
    return forbidden("You need the permission " + operation + " on the cluster.");
  }

  /// For a list of at most `limit` rows.
  public static Coverage first(int limit, int total) {
    return cut("Showing " + Counts.grouped(limit) + " of " + Counts.grouped(total) + ".")
        .when(total > limit);
  }

  /// For a list that the request has filtered.
  public static Coverage matching(int matching, int total) {
    return filtered(
            "The filter hides "
                + Counts.grouped(total - matching)
                + " of "
                + Counts.grouped(total)
                + ".")
        .when(matching < total);
  }

  /// Depends on the user's ACLs alone, so that it does not reveal whether a hidden resource exists.
  public static Coverage visibleTo(Visitor visitor, ResourceType type) {
    // Only a wildcard ACL matches this name. The check is no refusal for the audit log.
    boolean all =
        visitor
            .rights()
            .allow(
                visitor.principal(),
                visitor.address(),
                AclOperation.DESCRIBE,
                type,
                ResourcePattern.WILDCARD_RESOURCE);
    return filtered("Your ACLs may hide " + type.name().toLowerCase(Locale.ROOT) + "s.").when(!all);
  }

  /// For a list that lacks the rows of these brokers.
  public static Coverage without(Collection<Integer> brokers) {
    String ids = brokers.stream().sorted().map(String::valueOf).collect(Collectors.joining(", "));
    return failed(
            brokers.size() == 1
                ? "Broker " + ids + " does not respond."
                : "Brokers " + ids + " do not respond.")
        .when(!brokers.isEmpty());
  }

  /// This, or complete if the condition does not hold.
  public Coverage when(boolean condition) {
    return condition ? this : COMPLETE;
  }

  /// The worse state, with both reasons.
  public Coverage and(Coverage other) {
    if (reason == null || other.reason == null) {
      return reason == null ? other : this;
    }
    return state.compareTo(other.state) >= 0
        ? new Coverage(state, reason.contains(other.reason) ? reason : reason + " " + other.reason)
        : other.and(this);
  }
}
