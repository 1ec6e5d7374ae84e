package io.millrace.metadata.raft;

import io.millrace.runtime.Clock;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Says in the log that this node does not hear the leader of the metadata log any more, and when
/// it does again: one line each, and another when the reasons have changed. Belongs to the loop
/// `raft`.
final class FollowWatch {

  private static final Logger LOG = LoggerFactory.getLogger(FollowWatch.class);

  /// Longer than an election takes on quick links.
  private static final long WORTH_A_LINE_NANOS = 5_000_000_000L;

  private static final long MIN_REPEAT_NANOS = 15_000_000_000L;

  private final Clock clock;
  private final ControllerFailures failures;
  private String loggedReasons = "";
  private long loggedNanos;
  private @Nullable Long heardNanos;
  private volatile boolean lags;

  FollowWatch(Clock clock, ControllerFailures failures) {
    this.failures = failures;
    this.clock = clock;
  }

  /// This node leads, or has an answer from who does.
  void onCurrent(OptionalLong highWatermark) {
    long now = clock.nanos();
    if (lags && heardNanos != null) {
      LOG.info(
          "This node follows the metadata log again, after {} ms; it has reached offset {}",
          (now - heardNanos) / 1_000_000,
          highWatermark.orElse(0));
    }
    lags = false;
    heardNanos = now;
  }

  /// Called now and then.
  ///
  /// @param leaderId negative where none is known
  void look(int leaderId, OptionalLong highWatermark) {
    long now = clock.nanos();
    if (heardNanos == null) {
      heardNanos = now;
    } else if (lags ? hasNewReasons(now) : now - heardNanos >= WORTH_A_LINE_NANOS) {
      loggedReasons = failures.describe();
      loggedNanos = now;
      lags = true;
      LOG.warn(
          "This node does not follow the metadata log: {} for {} ms. It uses its metadata"
              + " up to offset {}{}",
          leaderId < 0
              ? "no controller has named a leader"
              : "controller " + leaderId + ", the leader, has not responded",
          (now - heardNanos) / 1_000_000,
          highWatermark.orElse(0),
          loggedReasons);
    }
  }

  private boolean hasNewReasons(long now) {
    return now - loggedNanos >= MIN_REPEAT_NANOS && !failures.describe().equals(loggedReasons);
  }

  /// Any thread.
  boolean lags() {
    return lags;
  }
}
