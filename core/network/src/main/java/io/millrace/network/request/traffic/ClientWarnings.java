package io.millrace.network.request.traffic;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/// Log lines about clients that do wrong, so few that a flood of bad requests does not fill the
/// disk. Belongs to one event loop.
public final class ClientWarnings {

  /// Lines a second.
  static final int MOST = 20;

  private static final long SECOND_NANOS = 1_000_000_000L;

  private long beganNanos;
  private int lines = -1;
  private long leftOut;

  /// Logs a warning, or counts it where there were many within a second.
  public void warn(Logger log, long nowNanos, String format, @Nullable Object... arguments) {
    if (lines < 0 || nowNanos - beganNanos >= SECOND_NANOS) {
      if (leftOut > 0) {
        log.warn("{} more warnings about clients were suppressed", leftOut);
        leftOut = 0;
      }
      beganNanos = nowNanos;
      lines = 0;
    }
    if (lines < MOST) {
      lines++;
      log.warn(format, arguments);
    } else {
      leftOut++;
    }
  }
}
