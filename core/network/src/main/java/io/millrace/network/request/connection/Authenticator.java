package io.millrace.network.request.connection;

import io.millrace.runtime.Connection;
import io.millrace.runtime.Invariant;
import io.millrace.security.ClientIdentity;
import io.millrace.security.RefusedSignIn;
import io.millrace.security.SaslListener;
import io.millrace.security.SaslSession;
import io.millrace.security.certificate.Certificates;
import java.net.InetAddress;
import java.security.cert.X509Certificate;
import java.util.List;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;

/// The identity of one connection's client, and its SASL exchange. Confined to the connection's
/// loop.
final class Authenticator {
  private final LoopContext context;
  private final ListenerSettings listener;
  private final Connection transport;
  private @Nullable ClientIdentity identity;
  private @Nullable SaslSession sasl;
  private boolean hasCertificate;

  Authenticator(LoopContext context, ListenerSettings listener, Connection transport) {
    this.context = context;
    this.listener = listener;
    this.transport = transport;
  }

  /// Called with the first bytes, when the client's certificate is known.
  ///
  /// @throws KafkaException if no principal follows from the certificate
  void begin() {
    KafkaPrincipal principal =
        listener.authentication().principal(transport.tls(), peer(), listener.name().value());
    identity = new ClientIdentity(principal, listener.name(), listener.protocol(), peer());
    List<X509Certificate> chain = Certificates.ofPeer(transport.tls());
    hasCertificate = !chain.isEmpty();
    if (hasCertificate) {
      identity.certificate(Certificates.serial(chain.getFirst()));
    }
    if (listener.sasl() instanceof SaslListener mechanisms) {
      sasl = new SaslSession(mechanisms, listener.authentication(), identity, transport.tls());
    }
  }

  /// A sentence if the client's certificate is revoked.
  @Nullable String revocation() {
    NodeContext node = context.node();
    String ofClient = node.clientRevocations().refusal(transport.tls()).orElse(null);
    return ofClient != null && isClient()
        ? ofClient
        : node.revocations().refusal(transport.tls()).orElse(null);
  }

  private boolean isClient() {
    return switch (listener.audience()) {
      case CLIENTS -> true;
      case NODES -> false;
      case BOTH ->
          identity != null
              && !context.node().mayActAsNode(identity.caller(ApiKeys.FETCH, null, null));
    };
  }

  boolean hasCertificate() {
    return hasCertificate;
  }

  InetAddress peer() {
    return transport.remote().getAddress();
  }

  ClientIdentity identity() {
    return Invariant.present(identity, "identity");
  }

  ClientInformation software() {
    return identity == null ? ClientInformation.EMPTY : identity.software();
  }

  @Nullable SaslSession sasl() {
    return sasl;
  }

  /// Whether the client has completed the handshakes that its listener requires.
  boolean isAuthenticated() {
    return sasl == null
        ? identity != null || listener.protocol() == SecurityProtocol.PLAINTEXT
        : sasl.hasSignedIn();
  }

  /// Counts the client among its listener's, until the result is run.
  Runnable connect() {
    return listener
        .authentication()
        .connect(identity(), sasl == null ? "" : sasl.usedMechanism(), transport.tls());
  }

  /// Records a failed authentication.
  ///
  /// @return whether to log it now; otherwise it is logged later, in a sum
  boolean onRefused(String reason) {
    String user = sasl == null ? null : sasl.triedUser();
    RefusedSignIn refusal = new RefusedSignIn(peer(), listener.name().value(), user, reason);
    listener.authentication().refused(refusal);
    context.counts().onFailedAuthentication(listener.name().value());
    return context.node().refusals().isNew(refusal.ofAnyUser());
  }

  void close() {
    if (sasl != null) {
      sasl.close();
    }
  }
}
