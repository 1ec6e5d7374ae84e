package io.millrace.peer;

import java.security.InvalidKeyException;
import java.util.Arrays;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.jspecify.annotations.Nullable;

/// A password as SCRAM mixes it with a user's salt. That takes milliseconds, which a node must not
/// spend for each connection that it makes after another node's death. All nodes have the same salt
/// for a user, so that the last one is enough. Any thread.
final class SaltedPassword {

  private record Salted(byte[] salt, int iterations, byte[] password) {}

  private final byte[] password;
  private volatile @Nullable Salted last;

  SaltedPassword(String password) {
    this.password = ScramFormatter.normalize(password);
  }

  /// @param formatter of the mechanism, always the same one
  byte[] with(ScramFormatter formatter, byte[] salt, int iterations) throws InvalidKeyException {
    Salted known = last;
    if (known == null || known.iterations != iterations || !Arrays.equals(known.salt, salt)) {
      known = new Salted(salt, iterations, formatter.hi(password, salt, iterations));
      last = known;
    }
    return known.password;
  }
}
