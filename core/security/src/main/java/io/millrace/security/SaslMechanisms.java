package io.millrace.security;

import io.millrace.runtime.Invariant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.security.sasl.SaslServer;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.apache.kafka.common.security.plain.internals.PlainSaslServer;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramSaslServer;
import org.apache.kafka.security.CredentialProvider;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The SASL mechanisms by which clients may sign in at one listener. Immutable, any thread.
public final class SaslMechanisms implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(SaslMechanisms.class);
  private static final String ENABLED = BrokerSecurityConfigs.SASL_ENABLED_MECHANISMS_CONFIG;

  private static final String LONGEST = BrokerSecurityConfigs.CONNECTIONS_MAX_REAUTH_MS_CONFIG;

  private final Map<String, Way> ways = new LinkedHashMap<>();
  private final Map<String, Long> maxSessionMs = new HashMap<>();

  /// Begins the exchange of a mechanism with one client.
  @FunctionalInterface
  interface Exchange {
    SaslServer begin() throws Exception;
  }

  /// One mechanism.
  ///
  /// @param blocks whether judging a token may ask others, or compute for long
  /// @param onClose gives back what it holds
  record Way(Exchange exchange, boolean blocks, Runnable onClose) {}

  /// May ask an identity provider for its keys, and waits for them.
  ///
  /// @param settings of the listener: what has `listener.name.<name>.` in front counts before what
  ///   has not
  /// @param users with their SCRAM credentials, as the cluster's metadata has them
  /// @throws ConfigException where clients could not sign in as the settings say
  public SaslMechanisms(ListenerName listener, Map<String, ?> settings, CredentialProvider users) {
    SaslCallbacks callbacks = new SaslCallbacks(listener, settings, users);
    try {
      for (String name : enabled(settings)) {
        ways.put(name, way(name, callbacks));
        if (callbacks.setting(name, LONGEST) instanceof Long ms && ms > 0) {
          maxSessionMs.put(name, ms);
        }
      }
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  private static List<String> enabled(Map<String, ?> settings) {
    if (settings.get(ENABLED) instanceof List<?> listed && !listed.isEmpty()) {
      return listed.stream().map(String::valueOf).toList();
    }
    throw new ConfigException(ENABLED, List.of(), "clients need one to authenticate");
  }

  private static Way way(String name, SaslCallbacks callbacks) {
    if (name.equals(PlainSaslServer.PLAIN_MECHANISM)) {
      SaslCallbacks.Made made = callbacks.plain();
      return new Way(
          () -> new PlainSaslServer(made.handler()), made.blocks(), made.handler()::close);
    }
    if (ScramMechanism.isScram(name)) {
      ScramMechanism mechanism = ScramMechanism.forMechanismName(name);
      SaslCallbacks.Made made = callbacks.scram(name);
      return new Way(
          () -> new ScramSaslServer(mechanism, Map.of(), made.handler()),
          made.blocks(),
          made.handler()::close);
    }
    if (name.equals(OAuthBearerLoginModule.OAUTHBEARER_MECHANISM)) {
      return OAuthTokens.way(callbacks);
    }
    if (name.equals(SaslConfigs.GSSAPI_MECHANISM)) {
      return KerberosTickets.way(callbacks);
    }
    throw new ConfigException(
        ENABLED,
        name,
        "the supported mechanisms are PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER"
            + " and GSSAPI");
  }

  /// Their names, as clients choose from them.
  List<String> names() {
    return List.copyOf(ways.keySet());
  }

  /// Whether some mechanism may take long to judge a client's token.
  public boolean blocks() {
    return ways.values().stream().anyMatch(Way::blocks);
  }

  /// Whether this mechanism may.
  boolean blocks(String mechanism) {
    return Invariant.present(ways.get(mechanism), mechanism).blocks;
  }

  /// After so long a client must sign in again; [Long#MAX_VALUE] for never.
  long maxSessionMs(String mechanism) {
    return maxSessionMs.getOrDefault(mechanism, Long.MAX_VALUE);
  }

  /// Begins with a client. Null where the mechanism is not enabled.
  @Nullable SaslServer begin(String mechanism) {
    Way way = ways.get(mechanism);
    try {
      return way == null ? null : way.exchange.begin();
    } catch (Exception e) {
      throw new IllegalStateException(mechanism + " cannot begin", e);
    }
  }

  /// Nobody signs in any more.
  @Override
  public void close() {
    for (Way way : ways.values()) {
      try {
        way.onClose.run();
      } catch (RuntimeException e) {
        LOG.warn("cannot close a SASL mechanism", e);
      }
    }
  }
}
