package io.millrace.security;

import java.net.InetAddress;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/// A caller in the form that Kafka's authorizers take. One caller makes many requests, so that it
/// has neither their version nor their correlation id.
record CallerContext(Caller caller) implements AuthorizableRequestContext {

  @Override
  public String listenerName() {
    return caller.listener().value();
  }

  @Override
  public SecurityProtocol securityProtocol() {
    return caller.protocol();
  }

  @Override
  public KafkaPrincipal principal() {
    return caller.principal();
  }

  @Override
  public InetAddress clientAddress() {
    return caller.address();
  }

  @Override
  public int requestType() {
    return caller.api().id;
  }

  @Override
  public int requestVersion() {
    return caller.api().latestVersion();
  }

  @Override
  public String clientId() {
    String id = caller.clientId();
    return id == null ? "" : id;
  }

  @Override
  public int correlationId() {
    return -1;
  }
}
