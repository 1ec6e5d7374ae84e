package io.millrace.console.call;

import io.millrace.admin.client.CallFailure;
import java.net.InetAddress;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/// Who makes a call, with the rights that the cluster's ACLs give.
///
/// @param address the browser's
/// @param readOnly whether this console changes nothing
public record Visitor(
    KafkaPrincipal principal, InetAddress address, boolean readOnly, Rights rights) {

  /// The cluster's authorizer, asked for one visitor.
  @FunctionalInterface
  public interface Rights {
    boolean allow(
        KafkaPrincipal principal,
        InetAddress address,
        AclOperation operation,
        ResourceType type,
        String name);
  }

  public boolean may(AclOperation operation, ResourceType type, String name) {
    boolean allowed = rights.allow(principal, address, operation, type, name);
    if (!allowed) {
      CallTrace.onDenial(new CallTrace.Denial(operation, type, name), false);
    }
    return allowed;
  }

  /// @throws CallFailure which names the missing right
  public void require(AclOperation operation, ResourceType type, String name) throws CallFailure {
    if (!may(operation, type, name)) {
      CallTrace.onDenial(new CallTrace.Denial(operation, type, name), true);
      throw CallFailure.forbidden(operation + " on " + type + " " + name);
    }
  }

  /// Before a change.
  ///
  /// @throws CallFailure where this console changes nothing
  public void requireChanges() throws CallFailure {
    if (readOnly) {
      throw new CallFailure(403, "This console is read-only");
    }
  }
}
