package io.millrace.security;

import io.millrace.metadata.config.Plugins;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.AppConfigurationEntry.LoginModuleControlFlag;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.DefaultJwtValidator;
import org.apache.kafka.common.security.oauthbearer.JwtValidator;
import org.apache.kafka.common.security.oauthbearer.JwtValidatorException;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerExtensionsValidatorCallback;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallback;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerSaslServer;
import org.apache.kafka.common.utils.Utils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// OAUTHBEARER: clients bring tokens that an identity provider has signed. Does what Kafka's
/// [OAuthBearerValidatorCallbackHandler] does, whose log lines would have whole tokens in them.
///
/// Loaded only where a listener has the mechanism, and so is the library that checks signatures.
final class OAuthTokens implements AuthenticateCallbackHandler {

  private static final Logger LOG = LoggerFactory.getLogger(OAuthTokens.class);
  private static final String MECHANISM = OAuthBearerLoginModule.OAUTHBEARER_MECHANISM;
  private static final String KEYS = SaslConfigs.SASL_OAUTHBEARER_JWKS_ENDPOINT_URL;
  private static final Pattern TOKEN = Pattern.compile("eyJ[\\w-]*\\.[\\w-]*(\\.[\\w-]*)*");

  private final JwtValidator validator;

  private OAuthTokens(JwtValidator validator) {
    this.validator = validator;
  }

  /// @throws ConfigException where tokens could not be checked, or could be anybody's
  static SaslMechanisms.Way way(SaslCallbacks callbacks) {
    Class<?> named = callbacks.named(MECHANISM);
    AuthenticateCallbackHandler handler =
        named == null || named == OAuthBearerValidatorCallbackHandler.class
            ? checkingSignatures(callbacks)
            : callbacks.make(MECHANISM, OAuthBearerValidatorCallbackHandler::new).handler();
    return new SaslMechanisms.Way(() -> new OAuthBearerSaslServer(handler), true, handler::close);
  }

  private static OAuthTokens checkingSignatures(SaslCallbacks callbacks) {
    Object keys = callbacks.setting(MECHANISM, KEYS);
    if (keys == null) {
      // Kafka's validator would take tokens without looking at their signatures.
      throw new ConfigException(KEYS, null, "it must specify the identity provider's JWKS URL");
    }
    JwtValidator validator =
        callbacks.setting(MECHANISM, SaslConfigs.SASL_OAUTHBEARER_JWT_VALIDATOR_CLASS)
                instanceof Class<?> type
            ? Plugins.create(
                SaslConfigs.SASL_OAUTHBEARER_JWT_VALIDATOR_CLASS, type, JwtValidator.class, _ -> {})
            : new DefaultJwtValidator();
    List<AppConfigurationEntry> jaas = callbacks.jaas(MECHANISM);
    try {
      AllowedUrls.with(
          keys.toString(),
          () ->
              validator.configure(
                  callbacks.settings(), MECHANISM, jaas.isEmpty() ? List.of(plainEntry()) : jaas));
    } catch (ConfigException e) {
      throw e;
    } catch (KafkaException e) {
      throw new ConfigException(KEYS, keys, "cannot load keys from it: " + e.getMessage());
    }
    return new OAuthTokens(validator);
  }

  /// Kafka's classes want the JAAS text, which has nothing to say here.
  private static AppConfigurationEntry plainEntry() {
    return new AppConfigurationEntry(
        OAuthBearerLoginModule.class.getName(), LoginModuleControlFlag.REQUIRED, Map.of());
  }

  @Override
  public void configure(
      Map<String, ?> settings, String mechanism, List<AppConfigurationEntry> jaas) {
    throw new UnsupportedOperationException("configured when made");
  }

  @Override
  public void handle(Callback[] callbacks) throws UnsupportedCallbackException {
    for (Callback callback : callbacks) {
      switch (callback) {
        case OAuthBearerValidatorCallback token -> check(token);
        case OAuthBearerExtensionsValidatorCallback extensions ->
            extensions.inputExtensions().map().keySet().forEach(extensions::valid);
        default -> throw new UnsupportedCallbackException(callback);
      }
    }
  }

  /// The client hears only that its token is no good, the operator why.
  private void check(OAuthBearerValidatorCallback callback) {
    try {
      callback.token(validator.validate(callback.tokenValue()));
    } catch (JwtValidatorException e) {
      LOG.info("A client's token is refused: {}", withoutToken(String.valueOf(e.getMessage())));
      callback.error("invalid_token", null, null);
    }
  }

  static String withoutToken(String message) {
    return TOKEN.matcher(message).replaceAll("[token]");
  }

  @Override
  public void close() {
    Utils.closeQuietly(validator, "token validator");
  }
}
