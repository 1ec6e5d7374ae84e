package io.millrace.server.rights;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;

/// Refuses one client the rights that it lacks at the moment, and grants all else to everybody.
///
/// A node makes its authorizer by the name of the class, so what the test says to it is static.
public final class ShortOfRights extends StandardAuthorizer {

  static final String CLIENT = "short-of-rights";

  /// As `WRITE TOPIC`, or `WRITE TOPIC orders` for one alone.
  private static volatile Set<String> missing = Set.of();

  private static final Queue<String> REFUSED = new ConcurrentLinkedQueue<>();

  static void lacks(Set<String> rights) {
    REFUSED.clear();
    missing = rights;
  }

  /// What was asked for in vain, once each, in order; with `~` where that is not logged.
  static List<String> refused() {
    return REFUSED.stream().distinct().toList();
  }

  private static AuthorizationResult judge(
      AuthorizableRequestContext context,
      AclOperation operation,
      ResourceType type,
      String name,
      String loud) {
    String right = operation + " " + type;
    if (!context.clientId().equals(CLIENT)
        || !(missing.contains(right) || missing.contains(right + " " + name))) {
      return AuthorizationResult.ALLOWED;
    }
    REFUSED.add(loud + right);
    return AuthorizationResult.DENIED;
  }

  @Override
  public List<AuthorizationResult> authorize(
      AuthorizableRequestContext context, List<Action> actions) {
    List<AuthorizationResult> results = new ArrayList<>();
    for (Action action : actions) {
      ResourcePattern resource = action.resourcePattern();
      results.add(
          judge(
              context,
              action.operation(),
              resource.resourceType(),
              resource.name(),
              action.logIfDenied() ? "" : "~"));
    }
    return results;
  }

  @Override
  public AuthorizationResult authorizeByResourceType(
      AuthorizableRequestContext context, AclOperation operation, ResourceType type) {
    return judge(context, operation, type, "", "");
  }
}
