package io.millrace.console.access;

import io.millrace.console.call.Visitor;
import io.millrace.console.call.Visitor.Rights;
import io.millrace.security.Authorization.Refusal;
import io.millrace.security.Caller;
import io.millrace.server.NodeView;
import java.net.InetAddress;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/// The rights that the node's own authorizer gives to a visitor.
public record NodeRights(NodeView node) implements Rights {

  /// How the audit log names the way by which visitors come.
  static final ListenerName LISTENER = new ListenerName("CONSOLE");

  static final String CLIENT = "console";

  public static Caller caller(Visitor visitor, ApiKeys api) {
    return caller(visitor.principal(), visitor.address(), api);
  }

  /// A visitor, as the node knows the callers of its APIs.
  public static Caller caller(KafkaPrincipal principal, InetAddress address, ApiKeys api) {
    return new Caller(
        api,
        principal,
        LISTENER,
        SecurityProtocol.PLAINTEXT,
        address,
        CLIENT,
        ClientInformation.EMPTY);
  }

  @Override
  public boolean allow(
      KafkaPrincipal principal,
      InetAddress address,
      AclOperation operation,
      ResourceType type,
      String name) {
    return node.rights()
        .allows(caller(principal, address, ApiKeys.METADATA), operation, type, name, Refusal.QUIET);
  }
}
