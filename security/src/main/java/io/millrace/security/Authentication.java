package io.millrace.security;

import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLSession;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SaslAuthenticationContext;
import org.apache.kafka.common.security.auth.SslAuthenticationContext;
import org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder;
import org.apache.kafka.common.security.ssl.SslPrincipalMapper;
import org.jspecify.annotations.Nullable;

/// Says who the clients of one listener are. Nothing else decides on a client's principal. Any
/// thread.
public final class Authentication {

  /// For listeners that ask for no proof.
  public static final Authentication NONE = new Authentication("DEFAULT");

  private final DefaultKafkaPrincipalBuilder principals;
  private final SignInObserver observer;

  /// @param mappingRules `ssl.principal.mapping.rules`
  /// @throws IllegalArgumentException where they are none
  public Authentication(String mappingRules) {
    this(
        new DefaultKafkaPrincipalBuilder(null, SslPrincipalMapper.fromRules(mappingRules)),
        SignInObserver.NONE);
  }

  private Authentication(DefaultKafkaPrincipalBuilder principals, SignInObserver observer) {
    this.principals = principals;
    this.observer = observer;
  }

  /// The same, with somebody who hears who signs in.
  public Authentication observedBy(SignInObserver other) {
    return new Authentication(principals, other);
  }

  /// For listeners at which clients sign in by SASL.
  ///
  /// @param settings of the listener
  /// @throws IllegalArgumentException where the names of Kerberos users cannot be told by them
  public static Authentication bySasl(Map<String, ?> settings) {
    return settings.get(BrokerSecurityConfigs.SASL_ENABLED_MECHANISMS_CONFIG)
                instanceof List<?> enabled
            && enabled.contains(SaslConfigs.GSSAPI_MECHANISM)
        ? new Authentication(
            new DefaultKafkaPrincipalBuilder(
                KerberosTickets.names(settings), SslPrincipalMapper.fromRules("DEFAULT")),
            SignInObserver.NONE)
        : NONE;
  }

  /// The principal of a client: the name in its certificate, or ANONYMOUS.
  ///
  /// @param tls the client's session; null where it is not encrypted
  /// @throws KafkaException where no mapping rule fits the certificate
  public KafkaPrincipal principal(@Nullable SSLSession tls, InetAddress address, String listener) {
    if (tls == null) {
      return KafkaPrincipal.ANONYMOUS;
    }
    KafkaPrincipal principal =
        principals.build(new SslAuthenticationContext(tls, address, listener));
    if (!principal.equals(KafkaPrincipal.ANONYMOUS)) {
      observer.signedIn(principal, address, listener, "TLS");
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
