package io.millrace.security;

import java.nio.charset.StandardCharsets;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramServerCallbackHandler;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCache;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCredentialCallback;
import org.apache.kafka.security.CredentialProvider;
import org.apache.kafka.security.DelegationTokenManager;

/// Users of SCRAM, and delegation tokens that sign in like users. A token's credential takes some
/// milliseconds to compute, so it is made when the token is first used, and not when the cluster's
/// metadata brings the token.
final class TokenCredentials implements AuthenticateCallbackHandler {

  private final ScramMechanism mechanism;
  private final DelegationTokenCache tokens;
  private final SecretKey secret;
  private final ScramServerCallbackHandler users;

  /// @param secret `delegation.token.secret.key`
  TokenCredentials(ScramMechanism mechanism, CredentialProvider known, Password secret) {
    this.mechanism = mechanism;
    this.tokens = known.tokenCache;
    this.secret = new SecretKeySpec(secret.value().getBytes(StandardCharsets.UTF_8), "HmacSHA512");
    this.users =
        new ScramServerCallbackHandler(
            known.credentialCache.cache(mechanism.mechanismName(), ScramCredential.class), tokens);
  }

  @Override
  public void configure(Map<String, ?> settings, String name, List<AppConfigurationEntry> jaas) {
    users.configure(settings, name, jaas);
  }

  @Override
  public void handle(Callback[] callbacks) throws UnsupportedCallbackException {
    String name = "";
    for (Callback callback : callbacks) {
      if (callback instanceof NameCallback named) {
        name = named.getDefaultName();
      } else if (callback instanceof DelegationTokenCredentialCallback) {
        prepare(name);
      }
    }
    users.handle(callbacks);
  }

  private void prepare(String tokenId) {
    if (tokens.token(tokenId) == null
        || tokens.credential(mechanism.mechanismName(), tokenId) != null) {
      return;
    }
    String password =
        Base64.getEncoder().encodeToString(DelegationTokenManager.createHmac(tokenId, secret));
    try {
      tokens
          .credentialCache(mechanism.mechanismName())
          .put(
              tokenId,
              new ScramFormatter(mechanism)
                  .generateCredential(password, mechanism.minIterations()));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JVM has the algorithms of " + mechanism, e);
    }
  }

  @Override
  public void close() {
    users.close();
  }
}
