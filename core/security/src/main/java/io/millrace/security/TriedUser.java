package io.millrace.security;

import java.nio.charset.StandardCharsets;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.security.plain.internals.PlainSaslServer;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramMessages.ClientFirstMessage;
import org.jspecify.annotations.Nullable;

/// The user whose name a client gives before it has proven anything.
final class TriedUser {

  /// A longer first token tells nothing.
  static final int MOST_TOKEN_BYTES = 1_024;

  private static final int MOST_CHARACTERS = 200;

  private TriedUser() {}

  /// The name in a client's first token, cut where it is long; null where the mechanism, or this
  /// token, has none.
  static @Nullable String of(String mechanism, byte[] token) {
    if (token.length > MOST_TOKEN_BYTES) {
      return null;
    }
    String name = null;
    if (mechanism.equals(PlainSaslServer.PLAIN_MECHANISM)) {
      name = ofPlain(new String(token, StandardCharsets.UTF_8));
    } else if (ScramMechanism.isScram(mechanism)) {
      name = ofScram(token);
    }
    return name == null || name.length() <= MOST_CHARACTERS
        ? name
        : name.substring(0, MOST_CHARACTERS) + "…";
  }

  /// On whose behalf, who, and the password: what is not made of these three may be a password.
  private static @Nullable String ofPlain(String token) {
    String[] parts = token.split("\0", -1);
    return parts.length == 3 && !parts[1].isEmpty() ? parts[1] : null;
  }

  private static @Nullable String ofScram(byte[] token) {
    try {
      return ScramFormatter.username(new ClientFirstMessage(token).saslName());
    } catch (SaslException | IllegalArgumentException e) {
      return null;
    }
  }
}
