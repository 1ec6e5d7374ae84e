package io.millrace.server.api.data;

import io.millrace.security.Authorization;
import io.millrace.security.Caller;
import java.util.HashSet;
import java.util.Set;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/// The topics that a connection was allowed to read, or to write: clients ask for the same ones
/// again and again. Refusals are not kept, since each of them is logged. Belongs to the
/// connection's loop.
final class AllowedTopics {

  /// More than most clients use. Beyond it, the connection begins anew.
  private static final int MOST = 10_000;

  private final AclOperation operation;
  private final Set<String> names = new HashSet<>();
  private long version = Authorization.UNSTEADY;
  private @Nullable KafkaPrincipal principal;

  AllowedTopics(AclOperation operation) {
    this.operation = operation;
  }

  /// @param topic that exists: what a client merely names is not worth the memory
  boolean allows(Authorization authorization, Caller caller, String topic) {
    // Read before the authorizer is asked, so that an answer by older rights is forgotten.
    long now = authorization.version();
    if (now == Authorization.UNSTEADY) {
      return authorization.allows(caller, operation, ResourceType.TOPIC, topic);
    }
    if (now != version || !caller.principal().equals(principal) || names.size() >= MOST) {
      names.clear();
      version = now;
      principal = caller.principal();
    }
    if (names.contains(topic)) {
      return true;
    }
    boolean allowed = authorization.allows(caller, operation, ResourceType.TOPIC, topic);
    if (allowed) {
      names.add(topic);
    }
    return allowed;
  }
}
