package io.millrace.admin.acl;

import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.authorizer.internals.CidrUtils;

/// What Kafka's own authorizer makes of the ACLs for one question.
///
/// @param outcome whether it is allowed
/// @param by the ACLs that decide it
/// @param elsewhere ACLs for single addresses, where the question names none
public record Verdict(Outcome outcome, List<AclBinding> by, List<AclBinding> elsewhere) {

  private static final ResourcePattern CLUSTER =
      new ResourcePattern(ResourceType.CLUSTER, Resource.CLUSTER_NAME, PatternType.LITERAL);

  /// What can come out.
  public enum Outcome {
    ALLOWED,
    DENIED,
    /// The resource has ACLs, and none of them allows it.
    NOT_ALLOWED,
    /// The resource has no ACL: `allow.everyone.if.no.acl.found` decides.
    NO_ACL
  }

  /// @param host the client's address; `*` for any
  static Verdict of(
      Collection<AclBinding> acls,
      String principal,
      AclOperation operation,
      ResourcePattern resource,
      String host) {
    Verdict verdict = null;
    for (ResourcePattern candidate : candidates(operation, resource)) {
      verdict = match(acls, principal, operation, candidate, host);
      if (verdict.isAllowed()) {
        break;
      }
    }
    return Objects.requireNonNull(verdict);
  }

  /// The resources of which one must allow an operation. CREATE on the cluster covers all topics.
  static List<ResourcePattern> candidates(AclOperation operation, ResourcePattern resource) {
    return operation == AclOperation.CREATE && resource.resourceType() == ResourceType.TOPIC
        ? List.of(CLUSTER, resource)
        : List.of(resource);
  }

  public boolean isAllowed() {
    return outcome == Outcome.ALLOWED;
  }

  /// Corrects this verdict by the decision of a broker's authorizer, which also knows `super.users`
  /// and `allow.everyone.if.no.acl.found`.
  public Verdict withDecision(boolean allowed) {
    return allowed == isAllowed()
        ? this
        : new Verdict(allowed ? Outcome.ALLOWED : Outcome.NOT_ALLOWED, List.of(), List.of());
  }

  private static Verdict match(
      Collection<AclBinding> acls,
      String principal,
      AclOperation operation,
      ResourcePattern resource,
      String host) {
    var about =
        new ResourcePatternFilter(resource.resourceType(), resource.name(), PatternType.MATCH);
    List<AclBinding> ofResource =
        acls.stream().filter(acl -> about.matches(acl.pattern())).toList();
    List<AclBinding> relevant =
        ofResource.stream()
            .filter(acl -> List.of(AclWords.EVERYBODY, principal).contains(acl.entry().principal()))
            .filter(acl -> decides(acl.entry(), operation))
            .toList();
    List<AclBinding> here = relevant.stream().filter(acl -> isFrom(acl.entry(), host)).toList();
    List<AclBinding> elsewhere =
        host.equals(AclWords.ANYWHERE)
            ? relevant.stream().filter(acl -> !here.contains(acl)).toList()
            : List.of();
    List<AclBinding> denying = with(AclPermissionType.DENY, here);
    if (!denying.isEmpty()) {
      return new Verdict(Outcome.DENIED, denying, List.of());
    }
    List<AclBinding> allowing = with(AclPermissionType.ALLOW, here);
    Outcome outcome =
        !allowing.isEmpty()
            ? Outcome.ALLOWED
            : ofResource.isEmpty() ? Outcome.NO_ACL : Outcome.NOT_ALLOWED;
    return new Verdict(outcome, allowing, elsewhere);
  }

  private static List<AclBinding> with(AclPermissionType permission, List<AclBinding> acls) {
    return acls.stream().filter(acl -> acl.entry().permissionType() == permission).toList();
  }

  private static boolean isFrom(AccessControlEntry entry, String host) {
    return entry.host().equals(AclWords.ANYWHERE)
        || entry.host().equals(host)
        || !host.equals(AclWords.ANYWHERE) && CidrUtils.isInRange(host, entry.host());
  }

  /// Who may read or change a thing may describe it; a refusal means its own operation only.
  private static boolean decides(AccessControlEntry entry, AclOperation asked) {
    AclOperation operation = entry.operation();
    if (operation == asked || operation == AclOperation.ALL) {
      return true;
    }
    return entry.permissionType() == AclPermissionType.ALLOW
        && switch (asked) {
          case DESCRIBE ->
              Set.of(AclOperation.READ, AclOperation.WRITE, AclOperation.DELETE, AclOperation.ALTER)
                  .contains(operation);
          case DESCRIBE_CONFIGS -> operation == AclOperation.ALTER_CONFIGS;
          default -> false;
        };
  }
}
