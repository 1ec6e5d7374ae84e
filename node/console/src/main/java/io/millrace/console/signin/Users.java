package io.millrace.console.signin;

import java.nio.charset.StandardCharsets;
import java.security.InvalidKeyException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.image.ScramImage;
import org.apache.kafka.metadata.ScramCredentialData;
import org.jspecify.annotations.Nullable;

/// The users that the cluster's metadata has for SCRAM. They are known by hashes only.
final class Users {

  /// As many rounds as Kafka's tools ask for by default: who is no user is not told sooner.
  private static final int USUAL_ITERATIONS = 4_096;

  private static final byte[] NO_SALT = "nobody".getBytes(StandardCharsets.UTF_8);

  private final Supplier<ScramImage> users;

  Users(Supplier<ScramImage> users) {
    this.users = users;
  }

  /// Tells the user's present password from others without telling it; null for who is no user.
  byte @Nullable [] mark(String user) {
    for (Map<String, ScramCredentialData> each : users.get().mechanisms().values()) {
      ScramCredentialData credential = each.get(user);
      if (credential != null) {
        return credential.storedKey();
      }
    }
    return null;
  }

  /// Takes some milliseconds of CPU.
  boolean isPassword(String user, String password) {
    for (Map.Entry<ScramMechanism, Map<String, ScramCredentialData>> each :
        users.get().mechanisms().entrySet()) {
      ScramCredentialData credential = each.getValue().get(user);
      if (credential != null) {
        return MessageDigest.isEqual(
            credential.storedKey(),
            storedKey(each.getKey(), password, credential.salt(), credential.iterations()));
      }
    }
    storedKey(ScramMechanism.SCRAM_SHA_512, password, NO_SALT, USUAL_ITERATIONS);
    return false;
  }

  private static byte[] storedKey(
      ScramMechanism mechanism, String password, byte[] salt, int iterations) {
    try {
      ScramFormatter formatter =
          new ScramFormatter(
              org.apache.kafka.common.security.scram.internals.ScramMechanism.forMechanismName(
                  mechanism.mechanismName()));
      return formatter.storedKey(
          formatter.clientKey(formatter.saltedPassword(password, salt, iterations)));
    } catch (NoSuchAlgorithmException | InvalidKeyException e) {
      throw new IllegalStateException("every Java has " + mechanism, e);
    }
  }
}
