package io.millrace.log.directory;

import io.millrace.runtime.Clock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps what a clock decides and nobody can take back from a clock that has just jumped. A machine
/// may believe for minutes that it is another year, until its time is synchronised; retention would
/// delete every record meanwhile.
///
/// For one duty that runs now and then: after a jump it is left out once. A new time that is still
/// there at the next round is believed.
public final class ClockWatch {

  private static final Logger LOG = LoggerFactory.getLogger(ClockWatch.class);

  /// Synchronisation corrects smaller differences all the time.
  private static final long JUMP_MS = 60_000;

  private final Clock clock;
  private final String duty;
  private long wallMs;
  private long nanos;

  /// @param duty what waits after a jump, for the log
  public ClockWatch(Clock clock, String duty) {
    this.clock = clock;
    this.duty = duty;
    this.wallMs = clock.wallMs();
    this.nanos = clock.nanos();
  }

  /// Whether the wall clock went on as time did, since the last call.
  public boolean isSteady() {
    long nowMs = clock.wallMs();
    long now = clock.nanos();
    long jumpMs = (nowMs - wallMs) - (now - nanos) / 1_000_000;
    wallMs = nowMs;
    nanos = now;
    if (Math.abs(jumpMs) < JUMP_MS) {
      return true;
    }
    LOG.warn("The clock has jumped by {} s: {} waits for its next round", jumpMs / 1_000, duty);
    return false;
  }
}
