package io.millrace.security;

import io.millrace.peer.PeerCredentials;
import io.millrace.peer.SaslTokens;
import io.millrace.runtime.Entropy;
import io.millrace.runtime.Faults;
import io.millrace.runtime.Invariant;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.security.auth.Subject;
import javax.security.auth.login.LoginException;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.authenticator.LoginManager;
import org.apache.kafka.common.security.kerberos.KerberosClientCallbackHandler;
import org.apache.kafka.common.security.kerberos.KerberosLogin;
import org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerRefreshingLogin;
import org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerSaslClient;
import org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerSaslClientCallbackHandler;
import org.jspecify.annotations.Nullable;

/// The Kerberos ticket or the identity provider's token that this node signs in to others with.
///
/// Kafka's login gets it as for a client, and renews it on a thread of its own.
public final class LoginCredentials implements PeerCredentials, AutoCloseable {

  private final String mechanism;
  private final Map<String, Object> clientSettings;
  private final Map<String, ?> listenerSettings;
  private final AtomicBoolean closed = new AtomicBoolean();
  private volatile @Nullable LoginManager login;
  private volatile @Nullable Executor tokenMaker;

  /// @param mechanism GSSAPI or OAUTHBEARER
  /// @param clientSettings `sasl.*`, as Kafka's clients take them
  /// @param listenerSettings for custom login classes, which may have settings of their own
  LoginCredentials(
      String mechanism, Map<String, Object> clientSettings, Map<String, ?> listenerSettings) {
    this.listenerSettings = listenerSettings;
    this.mechanism = mechanism;
    this.clientSettings = clientSettings;
  }

  /// Asks the key distribution center or the identity provider, and waits for it.
  ///
  /// @param tokenMaker may block
  /// @throws ConfigException where this node gets no ticket or token
  public void logIn(Executor tokenMaker) {
    this.tokenMaker = tokenMaker;
    if (clientSettings.get(SaslConfigs.SASL_OAUTHBEARER_TOKEN_ENDPOINT_URL) instanceof String url) {
      AllowedUrls.forGood(url);
    }
    try {
      Map<String, Object> values = new HashMap<>(listenerSettings);
      // The mechanism's overrides are already part of the client settings.
      values
          .keySet()
          .removeIf(key -> key.startsWith(mechanism.toLowerCase(Locale.ROOT) + ".sasl."));
      values.putAll(new ConfigDef().withClientSaslSupport().parse(clientSettings));
      login =
          LoginManager.acquireLoginManager(
              JaasContext.loadClientContext(values),
              mechanism,
              isKerberos() ? KerberosLogin.class : OAuthBearerRefreshingLogin.class,
              values);
    } catch (LoginException | RuntimeException | LinkageError e) {
      throw new ConfigException(
          "it cannot obtain a " + (isKerberos() ? "Kerberos ticket: " : "token: ") + reason(e));
    }
  }

  private boolean isKerberos() {
    return mechanism.equals(SaslConfigs.GSSAPI_MECHANISM);
  }

  @Override
  public String mechanism() {
    return mechanism;
  }

  @Override
  public @Nullable Executor tokenMaker() {
    return tokenMaker;
  }

  @Override
  public SaslTokens tokens(Entropy entropy, String host) {
    return new Exchange(Invariant.present(login, "login"), host);
  }

  private final class Exchange implements SaslTokens {
    private final LoginManager node;
    private final String host;
    private @Nullable SaslClient client;

    Exchange(LoginManager node, String host) {
      this.node = node;
      this.host = host;
    }

    @Override
    public byte[] first() throws SaslException {
      client = asNode(isKerberos() ? this::kerberos : this::bearer);
      return answer(new byte[0]);
    }

    /// As in Kafka, an address stands for its name in the other node's principal.
    private SaslClient kerberos() throws Exception {
      return Sasl.createSaslClient(
          new String[] {mechanism},
          null,
          node.serviceName(),
          InetAddress.getByName(host).getHostName(),
          Map.of(),
          new KerberosClientCallbackHandler());
    }

    private SaslClient bearer() {
      var callbacks = new OAuthBearerSaslClientCallbackHandler();
      callbacks.configure(Map.of(), mechanism, List.of());
      return new OAuthBearerSaslClient(callbacks);
    }

    @Override
    public boolean isComplete() {
      return client != null && client.isComplete();
    }

    @Override
    public byte[] answer(byte[] token) throws SaslException {
      SaslClient begun = Invariant.present(client, "first token");
      return asNode(
          () -> begun.evaluateChallenge(token) instanceof byte[] next ? next : new byte[0]);
    }

    private <T> T asNode(Callable<T> step) throws SaslException {
      try {
        return Subject.callAs(node.subject(), step);
      } catch (CompletionException e) {
        throw new SaslException(reason(e));
      }
    }
  }

  private static String reason(Throwable failure) {
    Throwable root = Faults.rootCause(failure);
    return OAuthTokens.withoutToken(String.valueOf(root.getMessage()).strip());
  }

  /// Ends the renewals.
  @Override
  public void close() {
    if (login instanceof LoginManager open && closed.compareAndSet(false, true)) {
      open.release();
    }
  }

  @Override
  public String toString() {
    return "its own principal by " + mechanism;
  }
}
