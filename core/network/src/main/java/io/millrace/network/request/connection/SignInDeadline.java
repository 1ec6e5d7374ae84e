package io.millrace.network.request.connection;

import io.millrace.runtime.Timer;
import io.millrace.security.SaslSession;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Closes a connection whose SASL authentication has stalled. Each request restarts the time,
/// within an overall limit, because in a storm every step is slow. Confined to the connection's
/// loop.
final class SignInDeadline {

  static final long SECONDS = 30;

  private static final long STEP_NANOS = SECONDS * 1_000_000_000L;
  private static final long MAX_NANOS = 3 * STEP_NANOS;

  private static final Logger LOG = LoggerFactory.getLogger(SignInDeadline.class);

  private final RequestChannel connection;
  private final Admission admission;
  private @Nullable Timer timer;

  SignInDeadline(RequestChannel connection, Admission admission) {
    this.admission = admission;
    this.connection = connection;
  }

  /// The connection is open.
  void begin() {
    if (connection.listener().sasl() != null) {
      timer = connection.loop().schedule(STEP_NANOS, this::end);
    }
  }

  /// A request has arrived before the authentication was complete.
  void onProgress() {
    if (mayExtend()) {
      cancel();
      begin();
    }
  }

  private boolean mayExtend() {
    return connection.context().nanos() - admission.sinceNanos() < MAX_NANOS;
  }

  private void end() {
    SaslSession sasl = connection.sasl();
    boolean mayBeInTlsHandshake =
        sasl == null && connection.listener().protocol() == SecurityProtocol.SASL_SSL;
    if (!admission.isAdmitted() || (mayBeInTlsHandshake && mayExtend())) {
      begin();
    } else if (sasl == null) {
      LOG.debug("closing {}: no request within {} s", connection.id(), SECONDS);
      connection.close();
    } else if (!sasl.hasSignedIn()) {
      String reason = "the client did not authenticate within " + SECONDS + " s";
      if (connection.refused(reason)) {
        connection.context().warn(LOG, "closing {}: {}", connection.id(), reason);
      }
      connection.close();
    }
  }

  /// The connection is over.
  void cancel() {
    if (timer != null) {
      timer.cancel();
    }
  }
}
