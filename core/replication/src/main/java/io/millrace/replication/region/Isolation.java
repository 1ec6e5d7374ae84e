package io.millrace.replication.region;

import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Moves clients away from a broker that the rest of the cluster has left behind.
///
/// Such a broker cannot name the new leaders. It disconnects the clients whose retries are harmless
/// instead, which makes them request metadata and coordinators from another broker. It still serves
/// those that reconnect, because there may be no other broker.
public final class Isolation {
  private static final Logger LOG = LoggerFactory.getLogger(Isolation.class);

  /// The interval of [#onTick].
  public static final int TICK_MS = 250;

  private static final int SHORT_INTERVAL_TICKS = 1_000 / TICK_MS;

  /// Longer than librdkafka's `reconnect.backoff.max.ms`.
  private static final int LONG_INTERVAL_TICKS = 16_000 / TICK_MS;

  /// A broker's view of itself. `LeaseStatus` has the table of its cases.
  public enum State {
    /// The controller cannot have replaced this broker.
    SAFE,
    /// It may have, or the quorum is slow or down.
    IN_DOUBT,
    /// Either this broker is cut off, or the others have all failed.
    ISOLATED,
    FENCED;

    private boolean disconnects() {
      return this == ISOLATED || this == FENCED;
    }
  }

  @FunctionalInterface
  public interface Clients {
    /// @param stillNeeded for the disconnects that are deferred
    /// @param isolatedMs the time since the last change of the state
    void disconnect(BooleanSupplier stillNeeded, boolean fenced, long isolatedMs);
  }

  private volatile State state = State.SAFE;
  private volatile Clients clients = (_, _, _) -> {};
  private long ticksInState;

  /// Any thread.
  public State state() {
    return state;
  }

  public boolean isIsolated() {
    return state.disconnects();
  }

  public void disconnectClientsWith(Clients action) {
    clients = action;
  }

  public void onTick(State observed) {
    if (observed != state) {
      if (observed.disconnects() || state.disconnects()) {
        log(observed);
      }
      state = observed;
      ticksInState = 0;
    }
    if (observed.disconnects() && ticksInState % intervalTicks() == 0) {
      clients.disconnect(this::isIsolated, observed == State.FENCED, ticksInState * TICK_MS);
    }
    ticksInState++;
  }

  /// After the first seconds, a broker that may still lead doubles the interval, as clients double
  /// their reconnect backoff. Otherwise they would stay away long after the others have returned.
  private long intervalTicks() {
    return state == State.FENCED || ticksInState < 4 * SHORT_INTERVAL_TICKS
        ? SHORT_INTERVAL_TICKS
        : Math.min(Long.highestOneBit(ticksInState), LONG_INTERVAL_TICKS);
  }

  private static void log(State next) {
    String message =
        "This broker receives no metadata and {}. It disconnects clients that can retry safely";
    switch (next) {
      case SAFE, IN_DOUBT -> LOG.info("This broker has stopped disconnecting clients");
      case ISOLATED -> LOG.warn(message, "cannot reach the rest of the cluster");
      case FENCED -> LOG.warn(message, "has been fenced");
    }
  }
}
