package io.millrace.network.request.connection;

import io.millrace.network.request.traffic.ApplicationUsage;
import io.millrace.runtime.Application;
import io.millrace.runtime.scheduling.WorkClass;
import io.millrace.security.ClientIdentity;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/// The application that a connection's time, traffic and file descriptor are charged to: that of
/// its latest request. Confined to the connection's loop.
final class ClientAccount {

  /// The software name that nodes give each other.
  private static final String NODE_SOFTWARE = "millrace";

  private final WireConnection connection;
  private Application application;
  private ApplicationUsage usage;
  private boolean node;

  // The values from which the application was derived.
  private @Nullable String clientId;
  private @Nullable KafkaPrincipal principal;
  private @Nullable ClientInformation software;

  ClientAccount(WireConnection connection) {
    this.connection = connection;
    application = Application.unidentified(connection.peer());
    usage = connection.context().applications().connect(application, connection.peer());
  }

  Application application() {
    return application;
  }

  ApplicationUsage usage() {
    return usage;
  }

  /// Whether the client has authenticated, and says that it is another node.
  boolean isNode() {
    return node;
  }

  /// Compares by identity, because a connection reuses these objects while they are unchanged.
  @SuppressWarnings("ReferenceEquality")
  void identify(ClientIdentity identity, @Nullable String newClientId) {
    if (newClientId == clientId
        && identity.principal() == principal
        && identity.software() == software) {
      return;
    }
    clientId = newClientId;
    principal = identity.principal();
    software = identity.software();
    close();
    application = Application.of(principal.toString(), clientId, connection.peer());
    usage = connection.context().applications().connect(application, connection.peer());
    usage.onSoftware(software);
    node |= connection.isAuthenticated() && software.softwareName().equals(NODE_SOFTWARE);
    publish();
  }

  void onFollowerFetch() {
    if (!node) {
      node = true;
      publish();
    }
  }

  private void publish() {
    connection
        .transport()
        .scheduleBacklogAs(node ? WorkClass.CLUSTER : WorkClass.BACKLOG, application);
    connection.admission().onIdentity();
  }

  void close() {
    connection.context().applications().disconnect(usage);
  }
}
