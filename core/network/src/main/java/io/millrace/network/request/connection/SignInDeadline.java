package io.millrace.network.request.connection;

import io.millrace.runtime.Timer;
import io.millrace.security.SaslSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Closes a connection whose client does not sign in: a stranger must not keep it for as long as a
/// client may be idle. Belongs to the connection's loop.
final class SignInDeadline {

  static final long SECONDS = 30;

  private static final Logger LOG = LoggerFactory.getLogger(SignInDeadline.class);

  private final WireConnection connection;
  private @Nullable Timer timer;

  SignInDeadline(WireConnection connection) {
    this.connection = connection;
  }

  /// The connection is open.
  void begin() {
    if (connection.listener().sasl() != null) {
      timer = connection.loop().schedule(SECONDS * 1_000_000_000L, this::end);
    }
  }

  private void end() {
    SaslSession sasl = connection.sasl();
    if (!connection.admission().isAdmitted()) {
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
