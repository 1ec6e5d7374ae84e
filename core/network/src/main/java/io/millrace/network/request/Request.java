package io.millrace.network.request;

import io.millrace.runtime.Application;
import io.millrace.security.Caller;
import java.net.InetAddress;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/// Everything of a request but its body. Immutable, but for what its connection remembers.
///
/// @param caller the client
/// @param context the same in the form that Kafka's coordinators take
/// @param connection the connection it came in on
/// @param listener the role of the listener it came in on
/// @param receivedMs wall-clock milliseconds at which it was read whole
public record Request(
    Caller caller,
    RequestContext context,
    ClientConnection connection,
    ListenerRole listener,
    long receivedMs) {

  /// What a listener serves.
  public enum ListenerRole {
    /// Clients and other brokers.
    BROKER,
    /// Controllers, brokers that talk to them, and administrators who bypass brokers.
    CONTROLLER
  }

  /// A request that was decoded.
  public static Request of(
      Caller caller,
      RequestHeader header,
      ClientConnection connection,
      ListenerRole listener,
      long receivedMs) {
    RequestContext context =
        new RequestContext(
            header,
            connection.id(),
            caller.address(),
            caller.principal(),
            caller.listener(),
            caller.protocol(),
            caller.software(),
            false);
    return new Request(caller, context, connection, listener, receivedMs);
  }

  public RequestHeader header() {
    return context.header;
  }

  public ApiKeys api() {
    return context.header.apiKey();
  }

  /// The version to answer in. Version 0 for an ApiVersions request in a version that is not known
  /// here.
  public short version() {
    return context.apiVersion();
  }

  public String clientId() {
    return context.clientId();
  }

  public KafkaPrincipal principal() {
    return caller.principal();
  }

  public ListenerName listenerName() {
    return caller.listener();
  }

  public InetAddress peer() {
    return caller.address();
  }

  /// Computed on each call.
  public Application application() {
    return caller.application();
  }
}
