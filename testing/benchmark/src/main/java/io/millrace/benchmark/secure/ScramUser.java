package io.millrace.benchmark.secure;

import io.millrace.benchmark.broker.SecuredNode;
import io.millrace.benchmark.load.LoadException;
import io.millrace.benchmark.wire.ControlConnection;
import io.millrace.benchmark.wire.Link;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramMessages;

/// A user who signs in with SCRAM-SHA-256. The password is salted once, so that signing in costs
/// this side as little as the broker.
final class ScramUser {
  private static final ScramMechanism MECHANISM = ScramMechanism.SCRAM_SHA_256;
  private static final int ITERATIONS = 4096;
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(30);
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private final String name;
  private final byte[] salt;
  private final byte[] saltedPassword;

  ScramUser(String name) {
    this.name = name;
    ScramFormatter formatter = formatter();
    this.salt = formatter.secureRandomBytes();
    try {
      this.saltedPassword =
          formatter.hi("of-bench".getBytes(StandardCharsets.UTF_8), salt, ITERATIONS);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  private static ScramFormatter formatter() {
    try {
      return new ScramFormatter(MECHANISM);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  /// Makes the broker know the user, and waits until it does.
  void create(SecuredNode node) throws IOException {
    try (ControlConnection admin = new ControlConnection(node.broker().address())) {
      AlterUserScramCredentialsResponseData answer =
          (AlterUserScramCredentialsResponseData)
              admin.ask(
                  ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
                  new AlterUserScramCredentialsRequestData()
                      .setUpsertions(
                          List.of(
                              new ScramCredentialUpsertion()
                                  .setName(name)
                                  .setMechanism((byte) 1)
                                  .setIterations(ITERATIONS)
                                  .setSalt(salt)
                                  .setSaltedPassword(saltedPassword))));
      short error = answer.results().getFirst().errorCode();
      if (error != 0) {
        throw new LoadException("user " + name + ": " + Errors.forCode(error));
      }
    }
    long deadline = System.nanoTime() + PATIENCE_NANOS;
    while (true) {
      try {
        enter(node.users()).close();
        return;
      } catch (LoadException | IOException e) {
        if (System.nanoTime() > deadline) {
          throw e;
        }
        LockSupport.parkNanos(POLL_NANOS);
      }
    }
  }

  /// Connects and signs in.
  Link enter(InetSocketAddress address) throws IOException {
    Link link = Link.plain(address);
    try {
      signIn(new ControlConnection(link));
      return link;
    } catch (IOException | RuntimeException e) {
      link.close();
      throw e;
    }
  }

  private void signIn(ControlConnection connection) throws IOException {
    connection.ask(
        ApiKeys.SASL_HANDSHAKE,
        new SaslHandshakeRequestData().setMechanism(MECHANISM.mechanismName()));
    ScramFormatter formatter = formatter();
    ScramMessages.ClientFirstMessage first =
        new ScramMessages.ClientFirstMessage(name, formatter.secureRandomString(), Map.of());
    ScramMessages.ServerFirstMessage challenge =
        new ScramMessages.ServerFirstMessage(say(connection, first.toBytes()));
    ScramMessages.ClientFinalMessage proof =
        new ScramMessages.ClientFinalMessage(
            "n,,".getBytes(StandardCharsets.UTF_8), challenge.nonce());
    try {
      proof.proof(formatter.clientProof(saltedPassword, first, challenge, proof));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
    say(connection, proof.toBytes());
  }

  private static byte[] say(ControlConnection connection, byte[] message) throws IOException {
    SaslAuthenticateResponseData answer =
        (SaslAuthenticateResponseData)
            connection.ask(
                ApiKeys.SASL_AUTHENTICATE, new SaslAuthenticateRequestData().setAuthBytes(message));
    if (answer.errorCode() != 0) {
      throw new LoadException("SaslAuthenticate: " + answer.errorMessage());
    }
    return answer.authBytes();
  }
}
