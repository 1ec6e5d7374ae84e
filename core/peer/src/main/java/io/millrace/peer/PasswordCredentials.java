package io.millrace.peer;

import io.millrace.runtime.Entropy;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;

/// The user name and password that this node signs in to other nodes with. Any thread.
public final class PasswordCredentials implements PeerCredentials {

  private static final String PLAIN = "PLAIN";

  private final String mechanism;
  private final String user;
  private final String password;
  private final SaltedPassword salted;

  /// @param mechanism PLAIN, or one of SCRAM
  public PasswordCredentials(String mechanism, String user, String password) {
    this.mechanism = mechanism;
    this.user = user;
    this.password = password;
    this.salted = new SaltedPassword(password);
  }

  @Override
  public String mechanism() {
    return mechanism;
  }

  boolean isOfScramUser(String name) {
    return !mechanism.equals(PLAIN) && user.equals(name);
  }

  @Override
  public SaslTokens tokens(Entropy entropy, String host) {
    return mechanism.equals(PLAIN)
        ? SaslTokens.plain(user, password)
        : new ScramTokens(
            ScramMechanism.forMechanismName(mechanism),
            user,
            salted,
            "%s%s".formatted(entropy.uuid(), entropy.uuid()).replace("-", ""));
  }

  /// Passwords must not get into logs.
  @Override
  public String toString() {
    return user + " by " + mechanism;
  }
}
