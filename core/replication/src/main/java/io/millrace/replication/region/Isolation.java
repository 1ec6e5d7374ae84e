package io.millrace.replication.region;

import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Moves clients away from a broker that the rest of the cluster has left behind.
///
/// Such a broker cannot learn the new leaders, so no response can name them. It disconnects its
/// clients instead, which makes them request metadata and coordinators from another broker. It
/// still serves those that reconnect, because there may be no other broker.
public final class Isolation {
  private static final Logger LOG = LoggerFactory.getLogger(Isolation.class);

  /// The interval of [#onTick].
  public static final int TICK_MS = 250;

  private static final int SHORT_INTERVAL_TICKS = 1_000 / TICK_MS;

  /// Longer than a broker session: after this time, the other brokers have new leaders or are down.
  private static final int LONG_INTERVAL_TICKS = 10_000 / TICK_MS;

  public enum State {
    NONE,
    /// No metadata arrives, and no broker responds (of another region, if there is one). Either
    /// this broker is cut off, or those have all failed.
    SUSPECTED,
    /// No metadata arrives, and another broker reports this broker as fenced.
    FENCED
  }

  private volatile State state = State.NONE;
  private volatile Consumer<BooleanSupplier> disconnectClients = _ -> {};
  private long ticksInState;

  /// Any thread.
  public State state() {
    return state;
  }

  public boolean isIsolated() {
    return state != State.NONE;
  }

  /// @param action gets [#isIsolated], for the disconnects that it defers
  public void disconnectClientsWith(Consumer<BooleanSupplier> action) {
    disconnectClients = action;
  }

  public void onTick(State observed) {
    if (observed != state) {
      log(observed);
      state = observed;
      ticksInState = 0;
    }
    boolean backOff = observed == State.SUSPECTED && ticksInState >= LONG_INTERVAL_TICKS;
    int interval = backOff ? LONG_INTERVAL_TICKS : SHORT_INTERVAL_TICKS;
    if (observed != State.NONE && ticksInState++ % interval == 0) {
      disconnectClients.accept(this::isIsolated);
    }
  }

  private static void log(State next) {
    String message = "This broker receives no metadata and {}. It disconnects clients periodically";
    switch (next) {
      case NONE -> LOG.info("This broker has stopped disconnecting clients");
      case SUSPECTED -> LOG.warn(message, "cannot reach the rest of the cluster");
      case FENCED -> LOG.warn(message, "has been fenced");
    }
  }
}
