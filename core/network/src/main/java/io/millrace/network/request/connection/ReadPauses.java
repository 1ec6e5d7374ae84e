package io.millrace.network.request.connection;

import io.millrace.network.request.Request.ListenerRole;
import io.millrace.runtime.Connection;
import io.millrace.runtime.Timer;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The reasons for which a connection is not read. This is the one place where the decisions of
/// memory, quotas and scheduling stop and restart the transport. Confined to the connection's loop.
public final class ReadPauses {
  private final LoopContext context;
  private final ListenerRole role;
  private final Connection transport;
  private final ConnectionMemory memory;
  private final Throttle throttle;
  private final ConnectionTurns turns;
  private final ResponseQueue responses;
  private final EnumSet<Pause> reasons = EnumSet.noneOf(Pause.class);
  private @Nullable Timer throttleTimer;
  private boolean closed;

  ReadPauses(
      LoopContext context,
      ListenerRole role,
      Connection transport,
      ConnectionMemory memory,
      Throttle throttle,
      ConnectionTurns turns,
      ResponseQueue responses) {
    this.context = context;
    this.role = role;
    this.transport = transport;
    this.memory = memory;
    this.throttle = throttle;
    this.turns = turns;
    this.responses = responses;
  }

  boolean isEmpty() {
    return reasons.isEmpty();
  }

  /// For logs and figures.
  public Set<Pause> reasons() {
    return reasons;
  }

  /// Whether the client waits for memory that others hold, for its turn or for its quota.
  boolean waitsForNode() {
    return memory.isWaitingForOthers() || reasons.contains(Pause.SCHEDULED) || throttle.isMuted();
  }

  /// Pauses the connection if a request of this API may not start yet.
  boolean mayStart(short api) {
    if (obstacle(api) == null) {
      return true;
    }
    // A delayed fetch may end its wait for the sake of the next request.
    responses.onSuccessor();
    Pause obstacle = obstacle(api);
    if (obstacle != null) {
      begin(obstacle);
    }
    return obstacle == null && !closed;
  }

  private @Nullable Pause obstacle(short api) {
    if (responses.isUnread()) {
      return Pause.UNREAD_RESPONSES;
    }
    if (throttle.isMuted()) {
      return Pause.THROTTLED;
    }
    return responses.mayStart(api) ? null : Pause.UNANSWERED_REQUESTS;
  }

  void begin(Pause reason) {
    if (!closed) {
      if (reasons.isEmpty()) {
        transport.setReading(false);
      }
      reasons.add(reason);
    }
  }

  void end(Pause reason) {
    if (reasons.remove(reason) && mayRead()) {
      transport.setReading(true);
    }
  }

  /// Resumes reading if all pauses are over.
  void review() {
    if (!reasons.isEmpty() && mayRead()) {
      transport.setReading(true);
    }
  }

  /// Updates the pauses that no event ends. If some request may start behind the unanswered ones,
  /// the receive buffer is offered again, and the request's API decides.
  private boolean mayRead() {
    if (closed) {
      return false;
    }
    set(Pause.NOT_SERVING, !context.node().isServing(role));
    set(Pause.MEMORY, memory.isWaiting());
    set(Pause.UNREAD_RESPONSES, responses.isUnread());
    set(Pause.UNANSWERED_REQUESTS, !responses.mayStartAny());
    return reasons.isEmpty();
  }

  private void set(Pause reason, boolean holds) {
    if (holds) {
      reasons.add(reason);
    } else {
      reasons.remove(reason);
    }
  }

  void awaitTurn() {
    if (!closed) {
      begin(Pause.SCHEDULED);
      turns.awaitTurn();
    }
  }

  void onTurn() {
    if (reasons.remove(Pause.SCHEDULED) && mayRead()) {
      transport.resumeNow();
    }
  }

  void awaitMemory() {
    begin(Pause.MEMORY);
    context.node().loops().watchMemory();
  }

  void recountMemory() {
    if (memory.recount(responses.isEmpty())) {
      begin(Pause.MEMORY);
    }
  }

  void maybeThrottle() {
    if (throttle.tryMute() && !closed) {
      begin(Pause.THROTTLED);
      throttleTimer = context.loop().schedule(throttle.remainingNanos(), this::onThrottleTimer);
    }
  }

  private void onThrottleTimer() {
    if (throttle.tryUnmute()) {
      end(Pause.THROTTLED);
    } else {
      throttleTimer = context.loop().schedule(throttle.remainingNanos(), this::onThrottleTimer);
    }
  }

  void close() {
    closed = true;
    if (throttleTimer != null) {
      throttleTimer.cancel();
      reasons.remove(Pause.THROTTLED);
    }
  }
}
