package io.millrace.linking.sync;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.Operation;
import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.linking.host.LocalBroker;
import io.millrace.linking.state.PeerOperations;
import io.millrace.security.Caller;
import io.millrace.security.ClientListener;
import java.io.ByteArrayInputStream;
import java.net.InetAddress;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/// The applications that are connected to one listener of a broker.
///
/// @param protocol the name of a security protocol
/// @param omitted the number of principals beyond the limit
/// @param chains for each issuer, the certificates of one of its clients in Base64
public record ConnectedClients(
    String listener,
    String protocol,
    List<Principal> principals,
    int omitted,
    Map<String, List<String>> chains) {

  private static final int MAX_PRINCIPALS = 1_000;

  /// @param mechanism empty without SASL
  /// @param issuer empty without a certificate
  public record Principal(
      String type, String name, String mechanism, String issuer, String address) {

    KafkaPrincipal principal() {
      return new KafkaPrincipal(type, name);
    }

    /// Whether it may read or write any topic through this listener.
    boolean hasTopicRights(LocalBroker broker, ClientListener listener) {
      var caller =
          new Caller(
              ApiKeys.METADATA,
              principal(),
              new ListenerName(listener.name()),
              listener.protocol(),
              InetAddress.ofLiteral(address.split("%", 2)[0]),
              null,
              ClientInformation.EMPTY);
      return Stream.of(AclOperation.READ, AclOperation.WRITE)
          .anyMatch(it -> broker.authorization().allowsOnAny(caller, it, ResourceType.TOPIC));
    }
  }

  public static final Operation<NoParameters, List<ConnectedClients>> OF_BROKER =
      Operation.internal("links/broker/clients", NoParameters.class, new TypeReference<>() {});

  public static final Operation<NoParameters, ClusterReport<List<ConnectedClients>>> OF_CLUSTER =
      PeerOperations.peer(
          "clients", NoParameters.class, new TypeReference<>() {}, AclOperation.DESCRIBE);

  public static List<ConnectedClients> of(LocalBroker broker) {
    return broker.listeners().stream().map(ConnectedClients::of).toList();
  }

  private static ConnectedClients of(ClientListener listener) {
    var connected = listener.connected();
    List<Principal> principals = new ArrayList<>();
    Map<String, List<String>> chains = new TreeMap<>();
    connected.stream()
        .sorted(Comparator.comparing(it -> it.getKey().principal().getName()))
        .limit(MAX_PRINCIPALS)
        .forEach(entry -> {
          ClientListener.Client client = entry.getKey();
          List<X509Certificate> chain = client.chain();
          String issuer =
              chain.isEmpty() ? "" : chain.getFirst().getIssuerX500Principal().getName();
          chains.computeIfAbsent(
              issuer, _ -> chain.stream().map(ConnectedClients::encode).toList());
          principals.add(
              new Principal(
                  client.principal().getPrincipalType(),
                  client.principal().getName(),
                  client.mechanism(),
                  issuer,
                  entry.getValue().address().getHostAddress()));
        });
    return new ConnectedClients(
        listener.name(),
        listener.protocol().name,
        principals,
        connected.size() - principals.size(),
        chains);
  }

  /// With a certificate of the same issuer.
  ClientListener.Client client(Principal principal) {
    return new ClientListener.Client(
        principal.principal(),
        principal.mechanism(),
        chains.getOrDefault(principal.issuer(), List.of()).stream()
            .map(ConnectedClients::decode)
            .toList());
  }

  private static String encode(X509Certificate certificate) {
    try {
      return Base64.getEncoder().encodeToString(certificate.getEncoded());
    } catch (CertificateException e) {
      throw new IllegalStateException(e);
    }
  }

  private static X509Certificate decode(String text) {
    try {
      return (X509Certificate)
          CertificateFactory.getInstance("X.509")
              .generateCertificate(new ByteArrayInputStream(Base64.getDecoder().decode(text)));
    } catch (CertificateException e) {
      throw new IllegalArgumentException(e);
    }
  }
}
