package io.millrace.metadata.raft;

import io.millrace.runtime.EventLoop;
import io.millrace.runtime.Timer;
import org.jspecify.annotations.Nullable;

/// Polls the Raft client until it has no work left, then sets a timer for its next poll. Messages
/// in the [#queue] wake it earlier. A client that has thrown is never polled again. Owned by the
/// loop `raft`.
final class RaftPump {

  /// Polls in one step of the loop, so that what others post gets its turn.
  private static final int POLLS_PER_STEP = 256;

  /// So many polls in a row that ask to be repeated at once, although nothing has come, are
  /// pointless: the client of an observer does so for as long as it reaches nobody (Kafka 4.4.0: no
  /// rest is left of a fetch timeout that is over).
  private static final int MOST_POINTLESS_POLLS = 16;

  /// What comes of them then. Whatever comes from outside ends it.
  private static final long POINTLESS_REST_MS = 10;

  /// How often a full disk is looked at.
  private static final long ROOM_CHECK_MS = 250;

  private enum State {
    NEW,
    RUNNING,
    STOPPED
  }

  interface Client {
    void poll();

    long maxWaitMs();

    void beforeWait();

    void onFailure(Throwable cause);
  }

  private final EventLoop loop;
  private final RunningClock clock;
  private final SpaceReserve reserve;
  private final Client client;
  private final RaftQueue queue;
  private int pointlessPolls;
  private State state = State.NEW;
  private boolean stopping;
  private @Nullable Timer rest;

  RaftPump(
      EventLoop loop,
      RunningClock clock,
      SpaceReserve reserve,
      Client client,
      RaftQueue.Gate gate) {
    this.loop = loop;
    this.clock = clock;
    this.reserve = reserve;
    this.client = client;
    this.queue = new RaftQueue(loop, this::pump, gate);
  }

  RaftQueue queue() {
    return queue;
  }

  boolean isRunning() {
    return state == State.RUNNING;
  }

  /// @param beforeFirstPoll runs when [#isRunning] is already true
  void start(Runnable beforeFirstPoll) {
    state = State.RUNNING;
    beforeFirstPoll.run();
    pump();
  }

  /// From now on a full disk does not suspend polling, so that the client can resign.
  void beginShutdown() {
    stopping = true;
  }

  boolean isShuttingDown() {
    return stopping;
  }

  void stop() {
    state = State.STOPPED;
    cancelTimer();
  }

  void fail(Throwable cause) {
    stop();
    client.onFailure(cause);
  }

  private void pump() {
    if (state != State.RUNNING) {
      return;
    }
    cancelTimer();
    for (int i = 0; i < POLLS_PER_STEP; i++) {
      clock.runs(0);
      queue.beginPoll();
      try {
        if (!stopping && reserve.isSpent()) {
          restFor(ROOM_CHECK_MS);
          return;
        }
        client.poll();
      } catch (Throwable t) {
        fail(t);
        return;
      }
      if (state != State.RUNNING) {
        return;
      }
      long restMs = queue.restMs();
      if (restMs > 0) {
        pointlessPolls = 0;
        restFor(Math.min(restMs, client.maxWaitMs()));
        return;
      }
      pointlessPolls = queue.isBusy() ? 0 : pointlessPolls + 1;
      if (pointlessPolls >= MOST_POINTLESS_POLLS) {
        restFor(POINTLESS_REST_MS);
        return;
      }
    }
    loop.execute(this::pump);
  }

  private void restFor(long ms) {
    client.beforeWait();
    long nanos = ms * 1_000_000;
    clock.runs(nanos);
    rest = loop.schedule(nanos, this::pump);
  }

  /// Runs a step on the loop, unless the client has stopped by then. Any thread.
  void ifRunning(Runnable step) {
    loop.execute(() -> {
      try {
        if (state == State.RUNNING) {
          step.run();
        }
      } catch (RuntimeException e) {
        fail(e);
      }
    });
  }

  private void cancelTimer() {
    if (rest != null) {
      rest.cancel();
      rest = null;
    }
  }
}
