package io.millrace.benchmark.secure;

import io.millrace.benchmark.load.ClusterAdmin;
import io.millrace.benchmark.load.JavaClient;
import io.millrace.benchmark.load.Waits;
import io.millrace.benchmark.wire.ControlConnection;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramMessages;

/// A user who signs in with SCRAM-SHA-256. The password is salted once, so that signing in costs
/// this side as little as the broker.
final class ScramUser {
  private static final ScramMechanism MECHANISM = ScramMechanism.SCRAM_SHA_256;
  private static final int ITERATIONS = 4096;
  private static final String PASSWORD = "of-bench";

  private final String name;
  private final InetSocketAddress address;
  private final byte[] saltedPassword;

  /// Creates the user, and waits until it can authenticate at `address`.
  ScramUser(String name, ClusterAdmin admin, InetSocketAddress address) {
    this.address = address;
    this.name = name;
    ScramFormatter formatter = formatter();
    byte[] password = PASSWORD.getBytes(StandardCharsets.UTF_8);
    byte[] salt = formatter.secureRandomBytes();
    try {
      this.saltedPassword = formatter.hi(password, salt, ITERATIONS);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
    var info =
        new ScramCredentialInfo(
            org.apache.kafka.clients.admin.ScramMechanism.SCRAM_SHA_256, ITERATIONS);
    var user = new UserScramCredentialUpsertion(name, info, password, salt);
    admin.get(name, it -> it.alterUserScramCredentials(List.of(user)).all());
    Waits.until(
        "user " + name,
        () -> {
          connectOnce();
          return true;
        });
  }

  private static ScramFormatter formatter() {
    try {
      return new ScramFormatter(MECHANISM);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  JavaClient client() {
    String login =
        "%s required username=\"%s\" password=\"%s\";"
            .formatted(ScramLoginModule.class.getName(), name, PASSWORD);
    return JavaClient.of(address)
        .with("security.protocol", "SASL_PLAINTEXT")
        .with("sasl.mechanism", MECHANISM.mechanismName())
        .with("sasl.jaas.config", login);
  }

  /// Connects, authenticates, sends one request and closes.
  void connectOnce() throws IOException {
    try (var connection = new ControlConnection(address)) {
      signIn(connection);
      connection.versions();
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
      throw new IOException("SaslAuthenticate: " + answer.errorMessage());
    }
    return answer.authBytes();
  }
}
