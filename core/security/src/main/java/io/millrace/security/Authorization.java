package io.millrace.security;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.internals.Plugin;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.security.authorizer.AclEntry;
import org.apache.kafka.server.authorizer.Authorizer;

/// Who may do what: the one place that handlers ask. Safe on any thread; must not wait.
public interface Authorization {

  /// Whether the audit log tells of a refusal.
  enum Refusal {
    /// The client has asked for this resource.
    LOGGED,

    /// The client has not named the resource, or another right may do instead.
    QUIET
  }

  /// The version of rights that may change at any time.
  long UNSTEADY = -1;

  /// Everybody may do everything, as in Kafka without an authorizer.
  Authorization ALLOW_ALL =
      new Authorization() {
        @Override
        public long version() {
          return 0;
        }

        @Override
        public boolean allows(
            Caller caller,
            AclOperation operation,
            ResourceType type,
            String name,
            Refusal refusal) {
          return true;
        }

        @Override
        public boolean allowsOnAny(Caller caller, AclOperation operation, ResourceType type) {
          return true;
        }
      };

  /// The authorizer that keeps the ACLs. There is none where everybody may do everything.
  default Optional<Plugin<Authorizer>> plugin() {
    return Optional.empty();
  }

  /// As long as this stays the same, what was allowed is allowed still. With [#UNSTEADY] nobody may
  /// rely on that.
  default long version() {
    return UNSTEADY;
  }

  /// Whether the caller may do `operation` on the named resource.
  boolean allows(
      Caller caller, AclOperation operation, ResourceType type, String name, Refusal refusal);

  /// Whether there may be a resource of this type that the caller may do `operation` on.
  boolean allowsOnAny(Caller caller, AclOperation operation, ResourceType type);

  /// Whether `operation` is allowed on every name with this prefix, including future resources. The
  /// name `PREFIX*` matches only the wildcard and prefixed ACLs that cover all those names.
  default boolean allowsOnAll(
      Caller caller, AclOperation operation, ResourceType type, String prefix) {
    if (!allows(caller, operation, type, prefix + "*", Refusal.QUIET)) {
      return false;
    }
    // Other authorizers may block or fail when asked for their ACLs.
    if (!caller.isNode()
        && plugin().map(Plugin::get).orElse(null) instanceof StandardAuthorizer standard) {
      for (AclBinding acl : standard.acls(AclBindingFilter.ANY)) {
        ResourcePattern narrower = acl.pattern();
        String name = narrower.name() + (narrower.patternType() == PatternType.PREFIXED ? "*" : "");
        if (narrower.resourceType() == type
            && name.startsWith(prefix)
            && !allows(caller, operation, type, name, Refusal.QUIET)) {
          return false;
        }
      }
    }
    return true;
  }

  /// Whether the caller may do `operation` on the resource that it has named.
  default boolean allows(Caller caller, AclOperation operation, ResourceType type, String name) {
    return allows(caller, operation, type, name, Refusal.LOGGED);
  }

  default boolean allowsOnCluster(Caller caller, AclOperation operation, Refusal refusal) {
    return allows(caller, operation, ResourceType.CLUSTER, Resource.CLUSTER_NAME, refusal);
  }

  default boolean allowsOnCluster(Caller caller, AclOperation operation) {
    return allowsOnCluster(caller, operation, Refusal.LOGGED);
  }

  /// @throws ClusterAuthorizationException unless `operation` is allowed on the cluster
  default void requireOnCluster(Caller caller, AclOperation operation) {
    if (!allowsOnCluster(caller, operation)) {
      throw new ClusterAuthorizationException(
          caller.api() + " needs " + operation + " permission on the cluster.");
    }
  }

  /// The names among `names` that are allowed, in their order. The client has named them.
  default Set<String> filter(
      Caller caller, AclOperation operation, ResourceType type, Collection<String> names) {
    return filter(caller, operation, type, names, Refusal.LOGGED);
  }

  /// The names among `names` that are allowed, in their order.
  default Set<String> filter(
      Caller caller,
      AclOperation operation,
      ResourceType type,
      Collection<String> names,
      Refusal refusal) {
    Set<String> allowed = new LinkedHashSet<>();
    for (String name : names) {
      if (allows(caller, operation, type, name, refusal)) {
        allowed.add(name);
      }
    }
    return allowed;
  }

  /// All that is allowed on one resource, as the bit field of the protocol.
  default int operations(Caller caller, ResourceType type, String name) {
    int operations = 0;
    for (AclOperation operation : AclEntry.supportedOperations(type)) {
      if (allows(caller, operation, type, name, Refusal.QUIET)) {
        operations |= 1 << operation.code();
      }
    }
    return operations;
  }
}
