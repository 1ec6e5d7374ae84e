package io.millrace.peer;

import java.net.ConnectException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Why a request to another node has no answer, or a connection ended.
///
/// @param reason for logs
public record PeerFailure(Kind kind, String reason) {

  private static final Pattern CLASS_OR_CALL =
      Pattern.compile("io\\.netty\\.[\\w.$]+: |\\w+\\(\\.\\.\\) failed[^:]*: ");

  /// What kind of failure it was.
  public enum Kind {
    /// Nobody listens there: the machine lives and says so. Nothing was sent.
    REFUSED,
    /// No connection came about, for any other reason: silence, an unknown host. Nothing was sent.
    UNREACHABLE,
    /// The connection ended before the answer. The request may have taken effect.
    CLOSED,
    /// No answer in time; the connection was given up. The request may have taken effect.
    TIMED_OUT,
    /// The other node knows no version of this API that we do. Nothing was sent.
    UNSUPPORTED,
    /// The answer cannot be understood. The request may have taken effect.
    MALFORMED
  }

  /// What [io.millrace.runtime.Network#connect] has failed by.
  public static PeerFailure whileConnecting(@Nullable Throwable cause) {
    // Users read this, and Netty's class names and system calls mean nothing to them.
    String reason =
        cause == null ? "closed" : CLASS_OR_CALL.matcher(String.valueOf(cause)).replaceAll("");
    return new PeerFailure(
        cause instanceof ConnectException ? Kind.REFUSED : Kind.UNREACHABLE, reason);
  }

  @Override
  public String toString() {
    return kind + ": " + reason;
  }
}
