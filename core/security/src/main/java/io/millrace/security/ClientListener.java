package io.millrace.security;

import io.millrace.runtime.TlsSettings.ClientCertificate;
import io.millrace.security.certificate.Certificates;
import java.net.InetAddress;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLSession;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;

/// The credentials that one listener accepts, and those of its connected clients. Thread-safe.
public final class ClientListener {

  /// @param mechanism empty without SASL
  /// @param chain empty without a certificate
  public record Client(KafkaPrincipal principal, String mechanism, List<X509Certificate> chain) {}

  /// @param address of the first of them
  public record Connections(int count, InetAddress address) {}

  private final String name;
  private final SecurityProtocol protocol;
  private final List<?> mechanisms;
  private final Set<String> superUsers;
  private final @Nullable RenewableTls tls;
  private final Map<Client, Connections> connected = new ConcurrentHashMap<>();

  /// @param mechanisms the names of those that are enabled
  /// @param superUsers as in `super.users`
  public ClientListener(
      String name,
      SecurityProtocol protocol,
      List<?> mechanisms,
      Set<String> superUsers,
      @Nullable RenewableTls tls) {
    this.name = name;
    this.protocol = protocol;
    this.mechanisms = mechanisms;
    this.superUsers = superUsers;
    this.tls = tls;
  }

  public String name() {
    return name;
  }

  public SecurityProtocol protocol() {
    return protocol;
  }

  /// @throws KafkaException for a super user whose certificate is of the [ApplicationCas]
  void requireOwnCa(KafkaPrincipal principal, SSLSession session) {
    if (protocol == SecurityProtocol.SSL
        && superUsers.contains(principal.toString())
        && isOfApplicationCa(Certificates.ofPeer(session))) {
      throw new KafkaException(
          principal + " is a super user, but its certificate is of " + ApplicationCas.LOCATION);
    }
  }

  private boolean isOfApplicationCa(List<X509Certificate> chain) {
    return tls != null && !chain.isEmpty() && tls.stores().needsApplicationCa(chain);
  }

  /// Why a client of another cluster could not authenticate here; null if nothing shows that.
  public @Nullable String refusal(Client client) {
    if (!client.mechanism.isEmpty() && !mechanisms.contains(client.mechanism)) {
      return "the SASL mechanism " + client.mechanism + " is not enabled";
    }
    if (tls == null) {
      return null;
    }
    ClientCertificate wanted = tls.get().clientCertificate();
    if (client.chain.isEmpty()) {
      return wanted == ClientCertificate.REQUIRED ? "a certificate is required" : null;
    }
    if (wanted == ClientCertificate.NONE) {
      return protocol == SecurityProtocol.SSL ? "no certificate is requested" : null;
    }
    if (!tls.stores().trusts(client.chain)) {
      return "the CA "
          + client.chain.getFirst().getIssuerX500Principal().getName()
          + " is not trusted";
    }
    return superUsers.contains(client.principal.toString()) && isOfApplicationCa(client.chain)
        ? "the name belongs to a super user of this cluster"
        : null;
  }

  /// Counts a connection, until the result is run.
  Runnable connect(ClientIdentity identity, String mechanism, @Nullable SSLSession session) {
    var client = new Client(identity.principal(), mechanism, Certificates.ofPeer(session));
    connected.merge(
        client,
        new Connections(1, identity.address()),
        (known, _) -> new Connections(known.count + 1, known.address));
    return () ->
        connected.computeIfPresent(
            client,
            (_, known) ->
                known.count == 1 ? null : new Connections(known.count - 1, known.address));
  }

  /// A copy, in no order.
  public List<Map.Entry<Client, Connections>> connected() {
    return List.copyOf(connected.entrySet());
  }
}
