package io.millrace.config;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import org.apache.kafka.common.metadata.UserScramCredentialRecord;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.metadata.ScramCredentialData;
import org.jspecify.annotations.Nullable;

/// A SCRAM user from `--add-scram` or the environment. Only a new cluster creates it.
///
/// @param password null if only the salted password was given
public record DeclaredUser(UserScramCredentialRecord credential, @Nullable String password) {
  public String name() {
    return credential.name();
  }

  public org.apache.kafka.clients.admin.ScramMechanism mechanism() {
    return org.apache.kafka.clients.admin.ScramMechanism.fromType(credential.mechanism());
  }

  /// Takes milliseconds. A salted password matches only a credential with the same salt.
  public boolean matches(ScramCredentialData stored) {
    if (password == null) {
      return MessageDigest.isEqual(credential.serverKey(), stored.serverKey());
    }
    try {
      var formatter =
          new ScramFormatter(ScramMechanism.forMechanismName(mechanism().mechanismName()));
      byte[] salted = formatter.saltedPassword(password, stored.salt(), stored.iterations());
      return MessageDigest.isEqual(formatter.serverKey(salted), stored.serverKey());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JVM supports " + mechanism(), e);
    }
  }

  /// Omits the secrets.
  @Override
  public String toString() {
    return name() + " (" + mechanism().mechanismName() + ")";
  }
}
