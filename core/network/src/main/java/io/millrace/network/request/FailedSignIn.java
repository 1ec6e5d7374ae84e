package io.millrace.network.request;

import io.millrace.security.RefusedSignIn;
import io.millrace.security.SaslSession;
import java.net.InetAddress;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.IllegalSaslStateException;
import org.apache.kafka.common.protocol.ApiMessage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What becomes of a client that could not sign in by SASL.
public final class FailedSignIn {

  private static final Logger LOG = LoggerFactory.getLogger(FailedSignIn.class);
  private static final long NANOS_PER_MS = 1_000_000;

  private FailedSignIn() {}

  /// Tells the operator, who may know more than the client is told.
  public static void log(ClientConnection connection, AuthenticationException failure) {
    Throwable cause = failure.getCause();
    String told = String.valueOf(failure.getMessage());
    String reason = cause == null ? told : told + ": " + cause.getMessage();
    if (connection.refused(reason)) {
      LOG.info("Failed authentication with {} ({})", connection.id(), reason);
    }
  }

  /// Tells how often the same has happened since.
  public static void logRepeated(RefusedSignIn refusal, long times) {
    InetAddress address = refusal.address();
    LOG.info(
        "Failed authentication with {} at listener {}: {} more times within a minute ({})",
        address == null ? "other clients" : address.getHostAddress(),
        refusal.listener(),
        times,
        refusal.reason());
  }

  /// Answers late, so that guessing takes long, and hangs up.
  public static void hangUp(ClientConnection connection, SaslSession session, Runnable answer) {
    connection
        .loop()
        .schedule(
            session.listener().failureDelayMs() * NANOS_PER_MS,
            () -> {
              answer.run();
              connection.close();
            });
  }

  /// Handles any request other than SaslAuthenticate after a SaslHandshake, as Kafka does.
  public static ApiHandler<ApiMessage> unexpectedRequest(SaslSession session) {
    return (request, _, out) -> {
      var failure =
          new IllegalSaslStateException(
              "Unexpected Kafka request of type " + request.api() + " during SASL authentication.");
      log(request.connection(), failure);
      hangUp(request.connection(), session, () -> out.fail(failure));
    };
  }
}
