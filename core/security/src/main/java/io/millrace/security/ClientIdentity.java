package io.millrace.security;

import java.net.InetAddress;
import java.util.Objects;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;

/// The client at the other end of one connection. Belongs to the connection's loop.
public final class ClientIdentity {

  private final ListenerName listener;
  private final SecurityProtocol protocol;
  private final InetAddress address;

  private KafkaPrincipal principal;
  private @Nullable String certificate;

  private ClientInformation software = ClientInformation.EMPTY;

  private boolean describedGroups;

  public ClientIdentity(
      KafkaPrincipal principal,
      ListenerName listener,
      SecurityProtocol protocol,
      InetAddress address) {
    this.principal = principal;
    this.listener = listener;
    this.protocol = protocol;
    this.address = address;
  }

  ListenerName listener() {
    return listener;
  }

  SecurityProtocol protocol() {
    return protocol;
  }

  InetAddress address() {
    return address;
  }

  public KafkaPrincipal principal() {
    return principal;
  }

  /// The client has proved who it is.
  void signIn(KafkaPrincipal proved) {
    principal = proved;
  }

  /// Sets the serial number of the client's certificate, before its first request.
  public void certificate(String serial) {
    certificate = serial;
  }

  public ClientInformation software() {
    return software;
  }

  /// The client has named its software.
  public void software(ClientInformation named) {
    software = named;
  }

  /// Whether this connection is known to belong to an admin client. Consumers of these libraries
  /// have a separate connection to their coordinator, and never describe a group on it. Other
  /// libraries share connections.
  public boolean isGroupAdmin() {
    String name = software.softwareName();
    return describedGroups
        && (name.equals("apache-kafka-java")
            || name.equals("librdkafka")
            || name.startsWith("confluent-kafka-"));
  }

  /// The caller of a request.
  ///
  /// @param last the caller of an earlier request, which is returned again where nothing has
  ///   changed, so that a request costs no garbage
  public Caller caller(ApiKeys api, @Nullable String clientId, @Nullable Caller last) {
    describedGroups |= api == ApiKeys.DESCRIBE_GROUPS || api == ApiKeys.CONSUMER_GROUP_DESCRIBE;
    return last != null
            && last.api() == api
            && last.software() == software
            && last.principal() == principal
            && Objects.equals(last.clientId(), clientId)
        ? last
        : new Caller(
            api, principal, listener, protocol, address, clientId, software, api.name, certificate);
  }
}
