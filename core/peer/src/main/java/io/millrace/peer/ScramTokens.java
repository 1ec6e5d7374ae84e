package io.millrace.peer;

import io.millrace.runtime.Invariant;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Map;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramMessages.ClientFinalMessage;
import org.apache.kafka.common.security.scram.internals.ScramMessages.ClientFirstMessage;
import org.apache.kafka.common.security.scram.internals.ScramMessages.ServerFinalMessage;
import org.apache.kafka.common.security.scram.internals.ScramMessages.ServerFirstMessage;
import org.jspecify.annotations.Nullable;

/// SCRAM (RFC 5802) without channel binding. Both sides prove that they know the password.
///
/// Kafka's `ScramSaslClient` draws its own randomness, and salts the password for each connection.
final class ScramTokens implements SaslTokens {

  private static final byte[] NO_CHANNEL_BINDING = "n,,".getBytes(StandardCharsets.UTF_8);

  private final ScramMechanism mechanism;
  private final ScramFormatter formatter;
  private final SaltedPassword password;
  private final ClientFirstMessage begun;

  /// What the other side has to prove that it knows the password.
  private byte @Nullable [] expected;

  private boolean complete;

  /// @param nonce that nobody can guess, and that is used once
  ScramTokens(ScramMechanism mechanism, String user, SaltedPassword password, String nonce) {
    this.mechanism = mechanism;
    this.password = password;
    this.begun = new ClientFirstMessage(ScramFormatter.saslName(user), nonce, Map.of());
    try {
      this.formatter = new ScramFormatter(mechanism);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JVM has the algorithms of " + mechanism, e);
    }
  }

  @Override
  public byte[] first() {
    return begun.toBytes();
  }

  @Override
  public boolean isComplete() {
    return complete;
  }

  @Override
  public byte[] answer(byte[] token) throws SaslException {
    if (expected == null) {
      return prove(new ServerFirstMessage(token));
    }
    ServerFinalMessage last = new ServerFinalMessage(token);
    if (last.error() != null) {
      throw new SaslException(last.error());
    }
    if (!MessageDigest.isEqual(last.serverSignature(), Invariant.present(expected, "signature"))) {
      throw new SaslException("the other node does not know the password");
    }
    complete = true;
    return new byte[0];
  }

  private byte[] prove(ServerFirstMessage challenge) throws SaslException {
    if (!challenge.nonce().startsWith(begun.nonce())) {
      throw new SaslException("the response belongs to another authentication attempt");
    }
    int iterations = challenge.iterations();
    if (iterations < mechanism.minIterations() || iterations > mechanism.maxIterations()) {
      throw new SaslException(iterations + " iterations are out of bounds");
    }
    try {
      byte[] salted = password.with(formatter, challenge.salt(), iterations);
      ClientFinalMessage proof = new ClientFinalMessage(NO_CHANNEL_BINDING, challenge.nonce());
      proof.proof(formatter.clientProof(salted, begun, challenge, proof));
      expected = formatter.serverSignature(formatter.serverKey(salted), begun, challenge, proof);
      return proof.toBytes();
    } catch (GeneralSecurityException e) {
      throw new SaslException("the password cannot be used", e);
    }
  }
}
