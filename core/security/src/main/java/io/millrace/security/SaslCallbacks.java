package io.millrace.security;

import io.millrace.metadata.config.Plugins;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.plain.internals.PlainSaslServer;
import org.apache.kafka.common.security.plain.internals.PlainServerCallbackHandler;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramServerCallbackHandler;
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
    List<AppConfigurationEntry> jaas = jaas(mechanism);
    if (named != null) {
      String key = listener.saslMechanismConfigPrefix(mechanism) + CLASS;
      return new Made(
          Plugins.create(
              key,
              named,
              AuthenticateCallbackHandler.class,
              plugin -> plugin.configure(settings, mechanism, jaas)),
          true);
    }
    AuthenticateCallbackHandler handler = usual.get();
    handler.configure(settings, mechanism, jaas);
    return new Made(handler, false);
  }

  /// What the JAAS text says for a mechanism; nothing where there is none and none is needed.
  List<AppConfigurationEntry> jaas(String mechanism) {
    boolean needed =
        mechanism.equals(SaslConfigs.GSSAPI_MECHANISM)
            || (mechanism.equals(PlainSaslServer.PLAIN_MECHANISM) && named(mechanism) == null);
    List<AppConfigurationEntry> entries = JaasEntries.load(listener, mechanism, settings);
    if (needed && entries.isEmpty()) {
      throw new ConfigException(
          listener.saslMechanismConfigPrefix(mechanism)
              + "sasl.jaas.config is missing. "
              + JaasEntries.alternative(listener));
    }
    return entries;
  }
}
