package io.millrace.security;

import io.millrace.runtime.Application;
import java.net.InetAddress;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;

/// Who makes a request. Immutable, any thread.
///
/// @param api what is requested
/// @param listener the listener that the client has connected to
/// @param address of the client, also where another broker forwards its request
/// @param clientId as the client calls itself; null when it does not
/// @param software as ApiVersions named it, or [ClientInformation#EMPTY]
/// @param requestName for the audit log: the name of the API, or the path of a management operation
/// @param certificate the serial number of the client's certificate; null if it has none
public record Caller(
    ApiKeys api,
    KafkaPrincipal principal,
    ListenerName listener,
    SecurityProtocol protocol,
    InetAddress address,
    @Nullable String clientId,
    ClientInformation software,
    String requestName,
    @Nullable String certificate) {

  /// Known by its identity, so that nobody can claim to be it.
  private static final KafkaPrincipal THIS_NODE = new KafkaPrincipal("Node", "this");

  public Caller(
      ApiKeys api,
      KafkaPrincipal principal,
      ListenerName listener,
      SecurityProtocol protocol,
      InetAddress address,
      @Nullable String clientId,
      ClientInformation software) {
    this(api, principal, listener, protocol, address, clientId, software, api.name, null);
  }

  /// Computed on each call.
  public Application application() {
    return Application.of(principal.toString(), clientId, address);
  }

  /// The same caller under another [#requestName].
  public Caller named(String name) {
    return new Caller(
        api, principal, listener, protocol, address, clientId, software, name, certificate);
  }

  public Caller withClientId(String id) {
    return new Caller(
        api, principal, listener, protocol, address, id, software, requestName, certificate);
  }

  public Caller withCertificate(@Nullable String serial) {
    return new Caller(
        api, principal, listener, protocol, address, clientId, software, requestName, serial);
  }

  /// This node itself, for what a client's request makes it do on its own account.
  public Caller node() {
    return new Caller(api, THIS_NODE, listener, protocol, address, clientId, software);
  }

  /// Whether this is the node itself, which may do everything here. Other nodes know it by the name
  /// that it signs in with.
  @SuppressWarnings("ReferenceEquality")
  public boolean isNode() {
    return principal == THIS_NODE;
  }

  /// The same client, whose request leads to a request of another API.
  public Caller asking(ApiKeys other) {
    return new Caller(
        other, principal, listener, protocol, address, clientId, software, other.name, certificate);
  }

  /// The client whose request a broker has forwarded.
  ///
  /// @param forwarded the client, as the broker names it
  public Caller onBehalfOf(
      ApiKeys request, KafkaPrincipal forwarded, InetAddress from, @Nullable String id) {
    return new Caller(request, forwarded, listener, protocol, from, id, ClientInformation.EMPTY);
  }
}
