package io.millrace.security;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.plain.internals.PlainSaslServer;
import org.apache.kafka.common.security.plain.internals.PlainServerCallbackHandler;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramServerCallbackHandler;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.security.CredentialProvider;
import org.apache.kafka.server.config.DelegationTokenManagerConfigs;
import org.jspecify.annotations.Nullable;

/// What the mechanisms of one listener ask for users, passwords and tokens: Kafka's classes, or
/// those that the listener's settings name.
final class SaslCallbacks {

  private static final String CLASS =
      BrokerSecurityConfigs.SASL_SERVER_CALLBACK_HANDLER_CLASS_CONFIG;

  private final ListenerName listener;
  private final Map<String, ?> settings;
  private final CredentialProvider users;

  /// @param blocks whether an answer may take long
  record Made(AuthenticateCallbackHandler handler, boolean blocks) {}

  /// @throws ConfigException where a class is named for no mechanism, which would have no effect
  SaslCallbacks(ListenerName listener, Map<String, ?> settings, CredentialProvider users) {
    this.listener = listener;
    this.settings = settings;
    this.users = users;
    if (settings.get(CLASS) != null) {
      throw new ConfigException(
          CLASS,
          settings.get(CLASS),
          "the key must name the mechanism: " + listener.configPrefix() + "plain." + CLASS);
    }
  }

  /// A setting of one mechanism, or of all of the listener; null where there is neither.
  @Nullable Object setting(String mechanism, String key) {
    return setting(settings, mechanism, key);
  }

  static @Nullable Object setting(Map<String, ?> settings, String mechanism, String key) {
    Object own = settings.get(mechanism.toLowerCase(Locale.ROOT) + "." + key);
    return own == null ? settings.get(key) : own;
  }

  Map<String, ?> settings() {
    return settings;
  }

  /// The class that a mechanism's settings name; null where they name none.
  @Nullable Class<?> named(String mechanism) {
    return (Class<?>) settings.get(mechanism.toLowerCase(Locale.ROOT) + "." + CLASS);
  }

  /// Users and passwords stand in the listener's JAAS text. The login module that it names is not
  /// run.
  Made plain() {
    return make(PlainSaslServer.PLAIN_MECHANISM, PlainServerCallbackHandler::new);
  }

  /// Where there are delegation tokens, they sign in like users.
  Made scram(String mechanism) {
    if (settings.get(DelegationTokenManagerConfigs.DELEGATION_TOKEN_SECRET_KEY_CONFIG)
        instanceof Password secret) {
      Made made =
          make(
              mechanism,
              () ->
                  new TokenCredentials(ScramMechanism.forMechanismName(mechanism), users, secret));
      return new Made(made.handler(), true);
    }
    return make(
        mechanism,
        () ->
            new ScramServerCallbackHandler(
                users.credentialCache.cache(mechanism, ScramCredential.class), users.tokenCache));
  }

  /// @param usual made where the settings name no class
  Made make(String mechanism, Supplier<AuthenticateCallbackHandler> usual) {
    Class<?> named = named(mechanism);
    AuthenticateCallbackHandler handler;
    try {
      handler =
          named == null
              ? usual.get()
              : Utils.newInstance(named.asSubclass(AuthenticateCallbackHandler.class));
    } catch (KafkaException | ClassCastException e) {
      throw new ConfigException(CLASS, named, "it cannot be used: " + e.getMessage());
    }
    handler.configure(settings, mechanism, jaas(mechanism));
    return new Made(handler, named != null);
  }

  /// What the JAAS text says for a mechanism; nothing where there is none and none is needed.
  List<AppConfigurationEntry> jaas(String mechanism) {
    boolean needed = mechanism.equals(PlainSaslServer.PLAIN_MECHANISM) && named(mechanism) == null;
    if (!needed
        && settings.get(mechanism.toLowerCase(Locale.ROOT) + "." + SaslConfigs.SASL_JAAS_CONFIG)
            == null) {
      return List.of();
    }
    try {
      return JaasContext.loadServerContext(listener, mechanism, settings).configurationEntries();
    } catch (IllegalArgumentException e) {
      throw new ConfigException(
          listener.configPrefix()
              + mechanism.toLowerCase(Locale.ROOT)
              + ".sasl.jaas.config is missing or wrong: "
              // It quotes words that it does not understand: parts of a password, perhaps.
              + String.valueOf(e.getMessage()).replaceAll("'.*'", "[hidden]"));
    }
  }
}
