package io.millrace.security;

import io.millrace.security.certificate.Certificates;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLSession;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.KafkaPrincipalBuilder;
import org.apache.kafka.common.security.auth.PlaintextAuthenticationContext;
import org.apache.kafka.common.security.auth.SaslAuthenticationContext;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.auth.SslAuthenticationContext;
import org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder;
import org.apache.kafka.common.security.ssl.SslPrincipalMapper;
import org.jspecify.annotations.Nullable;

/// Says who the clients of one listener are. Nothing else decides on a client's principal. Any
/// thread.
public final class Authentication {

  /// For listeners that ask for no proof.
  public static final Authentication NONE = of(SecurityProtocol.PLAINTEXT, Map.of());

  /// For a new connection. A SASL listener keeps this principal only until the client
  /// authenticates.
  private final KafkaPrincipalBuilder connectionPrincipals;

  private final KafkaPrincipalBuilder principals;
  private final SignInObserver observer;
  private final @Nullable ClientListener clients;
  private final @Nullable RenewableTls certificates;

  private Authentication(
      KafkaPrincipalBuilder connectionPrincipals,
      KafkaPrincipalBuilder principals,
      SignInObserver observer,
      @Nullable ClientListener clients,
      @Nullable RenewableTls certificates) {
    this.connectionPrincipals = connectionPrincipals;
    this.principals = principals;
    this.observer = observer;
    this.clients = clients;
    this.certificates = certificates;
  }

  /// @param settings of the listener
  /// @throws IllegalArgumentException for invalid mapping rules
  /// @throws KafkaException if the principal builder cannot be used
  public static Authentication of(SecurityProtocol protocol, Map<String, ?> settings) {
    boolean sasl = NodeCredentials.isNeeded(protocol);
    boolean kerberos =
        sasl
            && settings.get(BrokerSecurityConfigs.SASL_ENABLED_MECHANISMS_CONFIG)
                instanceof List<?> enabled
            && enabled.contains(SaslConfigs.GSSAPI_MECHANISM);
    String tlsRules =
        protocol == SecurityProtocol.SSL
            ? String.valueOf(settings.get(BrokerSecurityConfigs.SSL_PRINCIPAL_MAPPING_RULES_CONFIG))
            : "DEFAULT";
    var standard =
        new DefaultKafkaPrincipalBuilder(
            kerberos ? KerberosTickets.names(settings) : null,
            SslPrincipalMapper.fromRules(tlsRules));
    KafkaPrincipalBuilder configured = PrincipalBuilders.of(settings, standard);
    return new Authentication(
        sasl ? standard : configured, configured, SignInObserver.NONE, null, null);
  }

  /// The same, with somebody who hears who signs in.
  public Authentication observedBy(SignInObserver other) {
    return new Authentication(connectionPrincipals, principals, other, clients, certificates);
  }

  /// The same, with the checks and the counts of a broker's listener.
  public Authentication at(ClientListener listener) {
    return new Authentication(connectionPrincipals, principals, observer, listener, certificates);
  }

  /// The same, with the stores that verify the clients' certificates.
  public Authentication verifiedBy(@Nullable RenewableTls tls) {
    return new Authentication(connectionPrincipals, principals, observer, clients, tls);
  }

  /// A sentence if a new connection has resumed a session whose certificate has expired.
  public Optional<String> expiry(@Nullable SSLSession tls) {
    return tls == null || certificates == null ? Optional.empty() : certificates.expiry(tls);
  }

  /// Counts an authenticated client as connected, until the result is run.
  ///
  /// @param mechanism empty without SASL
  public Runnable connect(ClientIdentity identity, String mechanism, @Nullable SSLSession tls) {
    return clients == null ? () -> {} : clients.connect(identity, mechanism, tls);
  }

  /// The principal of a client: by default the name in its certificate, or ANONYMOUS.
  ///
  /// @param tls the client's session; null where it is not encrypted
  /// @throws KafkaException where no mapping rule fits the certificate
  public KafkaPrincipal principal(@Nullable SSLSession tls, InetAddress address, String listener) {
    if (tls == null) {
      return connectionPrincipals.build(new PlaintextAuthenticationContext(address, listener));
    }
    KafkaPrincipal principal =
        connectionPrincipals.build(new SslAuthenticationContext(tls, address, listener));
    if (clients != null) {
      clients.requireOwnCa(principal, tls);
    }
    if (!principal.equals(KafkaPrincipal.ANONYMOUS)) {
      observer.signedIn(
          principal,
          address,
          listener,
          "TLS",
          Certificates.ofPeer(tls).stream().findFirst().orElse(null));
    }
    return principal;
  }

  /// The principal of a client that has signed in by SASL.
  KafkaPrincipal principal(SaslAuthenticationContext signedIn) {
    KafkaPrincipal principal = principals.build(signedIn);
    observer.signedIn(
        principal,
        signedIn.clientAddress(),
        signedIn.listenerName(),
        signedIn.server().getMechanismName());
    return principal;
  }

  /// A client could not sign in.
  public void refused(RefusedSignIn refusal) {
    observer.refused(refusal);
  }
}
