package io.millrace.admin.acl;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.Operation;
import io.millrace.admin.text.InvalidInput;
import java.net.InetAddress;
import java.util.Collection;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/// Asks a broker's authorizer for a decision. Clients cannot derive it from the ACLs, because
/// `super.users` and `allow.everyone.if.no.acl.found` are not readable.
public record AccessQuery(
    @JsonPropertyDescription("Such as User:alice.") String principal,
    @JsonPropertyDescription("Such as read.") String operation,
    @JsonPropertyDescription("The resource type, such as topic.") String type,
    @JsonPropertyDescription("The resource name; kafka-cluster for the cluster.") String name,
    @JsonPropertyDescription("The client's IP address. Default: 0.0.0.0.") @Nullable String host) {
  public static final Operation<AccessQuery, Decision> OPERATION =
      Operation.status(
          "acl-check",
          "Whether the authorizer allows a principal an operation, super users included.",
          AccessQuery.class,
          new TypeReference<>() {});

  /// The authorizer's response.
  ///
  /// @param superUser whether `super.users` lists the principal, so that no ACL applies to it
  public record Decision(boolean allowed, boolean superUser) {}

  /// A node's authorizer.
  @FunctionalInterface
  public interface Authorizer {
    boolean allows(
        KafkaPrincipal principal,
        InetAddress address,
        AclOperation operation,
        ResourceType type,
        String name);
  }

  /// @throws InvalidInput if a field cannot be parsed
  public Decision decide(Authorizer authorizer) {
    String[] parts = AclWords.principal(principal).split(":", 2);
    var user = new KafkaPrincipal(parts[0], parts[1]);
    AclOperation parsed = AclWords.operation(operation);
    return new Decision(
        Verdict.candidates(parsed, resource()).stream()
            .anyMatch(
                it -> authorizer.allows(user, address(), parsed, it.resourceType(), it.name())),
        false);
  }

  /// The result according to these ACLs alone.
  public Verdict match(Collection<AclBinding> acls) {
    return Verdict.of(
        acls,
        AclWords.principal(principal),
        AclWords.operation(operation),
        resource(),
        host == null ? AclWords.ANYWHERE : address().getHostAddress());
  }

  private ResourcePattern resource() {
    return new ResourcePattern(AclWords.type(type), name, PatternType.LITERAL);
  }

  private InetAddress address() {
    try {
      return InetAddress.ofLiteral(host == null ? "0.0.0.0" : host);
    } catch (IllegalArgumentException _) {
      throw new InvalidInput("the host is not an IP address", "for example: 10.0.0.7");
    }
  }
}
