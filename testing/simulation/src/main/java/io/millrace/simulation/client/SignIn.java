package io.millrace.simulation.client;

import io.millrace.simulation.audit.EveryRequestAnswered;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// How simulated clients say who they are: by SASL PLAIN, with their name for a password.
public final class SignIn {

  /// Of the listener where clients sign in, in clusters that have one.
  public static final int PORT = 9094;

  /// Whom a client signs in as that does not say: may do everything, by its ACLs.
  public static final String MEMBER = "member";

  /// The subject of the operator's ACLs and delegation tokens.
  public static final String CONTRACTOR = "contractor";

  /// A cluster with this setting gets the listener at [#PORT].
  public static final String TOKEN_SECRET = "delegation.token.secret.key";

  private static final String MECHANISM = "PLAIN";

  private SignIn() {}

  /// The JAAS configuration of a listener that knows these users.
  public static String jaas(Collection<String> users) {
    return users.stream()
        .map(user -> String.format(" user_%s=\"%s\"", user, user))
        .collect(
            Collectors.joining(
                "", "org.apache.kafka.common.security.plain.PlainLoginModule required", ";"));
  }

  static SaslHandshakeRequestData handshake() {
    return new SaslHandshakeRequestData().setMechanism(MECHANISM);
  }

  static SaslAuthenticateRequestData token(String user) {
    return new SaslAuthenticateRequestData()
        .setAuthBytes(("\0" + user + "\0" + user).getBytes(StandardCharsets.UTF_8));
  }

  /// Every node knows every user, so nobody is refused.
  static void check(String client, @Nullable ApiMessage answer) {
    if (answer instanceof SaslAuthenticateResponseData data
        && data.errorCode() != Errors.NONE.code()) {
      throw EveryRequestAnswered.refused(client, data);
    }
  }
}
