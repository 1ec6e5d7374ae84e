package io.millrace.network.request.connection;

import io.millrace.network.request.RebootstrapRule;
import io.millrace.network.request.Request.ListenerRole;
import io.millrace.network.request.traffic.ApplicationUsage;
import io.millrace.runtime.Application;
import io.millrace.runtime.Connection;
import io.millrace.runtime.scheduling.WorkClass;
import io.millrace.security.ClientIdentity;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/// The application that a connection's time, traffic and file descriptor are charged to: that of
/// its latest request. Confined to the connection's loop.
final class ClientAccount {

  /// The software name that nodes give each other.
  static final String NODE_SOFTWARE = "millrace";

  private final LoopContext context;
  private final ListenerRole role;
  private final Connection transport;
  private final Authenticator authenticator;
  private Application application;
  private ApplicationUsage usage;
  private boolean identified;
  private boolean node;
  private boolean changed;
  private @Nullable Runnable disconnect;

  // The values from which the application was derived.
  private @Nullable String clientId;
  private @Nullable KafkaPrincipal principal;
  private @Nullable ClientInformation software;

  ClientAccount(
      LoopContext context, ListenerRole role, Connection transport, Authenticator authenticator) {
    this.context = context;
    this.role = role;
    this.transport = transport;
    this.authenticator = authenticator;
    application = Application.unidentified(authenticator.peer());
    usage = context.applications().connect(application, authenticator.peer());
  }

  Application application() {
    return application;
  }

  IsolationDisconnect.Client client() {
    return new IsolationDisconnect.Client(authenticator.peer(), clientId);
  }

  ApplicationUsage usage() {
    return usage;
  }

  /// Whether the client has sent a request after authenticating.
  boolean isIdentified() {
    return identified;
  }

  /// Whether the client says that it is Millrace's command line or console.
  boolean isOperator() {
    return RebootstrapRule.isOwnClientId(clientId);
  }

  /// Whether the client says that it is another node, and has the permission of one.
  boolean isNode() {
    return node;
  }

  /// Compares by identity, because a connection reuses these objects while they are unchanged.
  @SuppressWarnings("ReferenceEquality")
  void identify(@Nullable String newClientId) {
    ClientIdentity identity = authenticator.identity();
    if (newClientId == clientId
        && identity.principal() == principal
        && identity.software() == software
        && identified) {
      return;
    }
    clientId = newClientId;
    principal = identity.principal();
    software = identity.software();
    close();
    application = Application.of(principal.toString(), clientId, authenticator.peer());
    usage = context.applications().connect(application, authenticator.peer());
    usage.onSoftware(software);
    identified = authenticator.isAuthenticated();
    node = node || (identified && software.softwareName().equals(NODE_SOFTWARE) && mayBeNode());
    if (identified && !node && !isOperator()) {
      disconnect = authenticator.connect();
    }
    publish();
  }

  /// The client has sent an authorized follower fetch.
  void markNode() {
    if (!node) {
      node = true;
      publish();
    }
  }

  /// The quorum must form before the authorizer can start.
  private boolean mayBeNode() {
    return role == ListenerRole.CONTROLLER
        || context
            .node()
            .mayActAsNode(authenticator.identity().caller(ApiKeys.FETCH, clientId, null));
  }

  private void publish() {
    usage.onIdentity(clientId, node);
    transport.scheduleBacklogAs(node ? WorkClass.CLUSTER : WorkClass.BACKLOG, application);
    changed = true;
  }

  /// Whether the request that was just handled has changed the connection's owner.
  boolean pollChanged() {
    if (!changed) {
      return false;
    }
    identify(clientId);
    changed = false;
    return true;
  }

  void close() {
    context.applications().disconnect(usage);
    if (disconnect != null) {
      disconnect.run();
      disconnect = null;
    }
  }
}
