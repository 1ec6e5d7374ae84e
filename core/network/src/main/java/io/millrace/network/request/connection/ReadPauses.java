package io.millrace.network.request.connection;

import java.util.EnumSet;
import java.util.Set;

/// The reasons for which nothing is read from a connection: it is read while there is none. Belongs
/// to the connection's loop.
///
/// Reasons that follow from the connection's state are looked at again by [#review]. Those that a
/// handler has named end by [#release]; its request then resumes.
public final class ReadPauses {

  private final WireConnection connection;
  private final RequestPath path;
  private final ConnectionMemory memory;
  private final ResponseQueue responses;
  private final MetadataWait metadata;
  private final EnumSet<Pause> reasons = EnumSet.noneOf(Pause.class);

  /// Whether the running handler has suspended its request.
  private boolean suspended;

  ReadPauses(
      WireConnection connection,
      RequestPath path,
      ConnectionMemory memory,
      ResponseQueue responses) {
    this.connection = connection;
    this.path = path;
    this.memory = memory;
    this.responses = responses;
    this.metadata = new MetadataWait(connection);
  }

  boolean isEmpty() {
    return reasons.isEmpty();
  }

  /// For logs and figures.
  public Set<Pause> reasons() {
    return reasons;
  }

  void begin(Pause reason) {
    if (reasons.isEmpty()) {
      connection.transport().setReading(false);
    }
    reasons.add(reason);
  }

  /// The reason is over.
  void end(Pause reason) {
    if (reasons.remove(reason) && mayRead()) {
      connection.transport().setReading(true);
    }
  }

  void onTurn() {
    if (reasons.remove(Pause.SCHEDULED) && mayRead()) {
      connection.transport().resumeNow();
    }
  }

  /// Looks whether all reasons are over.
  void review() {
    if (!reasons.isEmpty() && mayRead()) {
      connection.transport().setReading(true);
    }
  }

  /// Updates the reasons that follow from the state. Where a request may start behind others, the
  /// receive buffer is offered again, and its API decides.
  private boolean mayRead() {
    if (connection.isClosed()) {
      return false;
    }
    set(Pause.NOT_SERVING, !path.isServing(connection.listener().role()));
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

  /// Suspends the current request of a [WireHandler] until the next metadata image or a timeout.
  ///
  /// @return false if the request has waited long enough
  public boolean awaitMetadata(long timeoutNanos) {
    if (!metadata.tryBegin(timeoutNanos)) {
      return false;
    }
    hold(Pause.METADATA);
    return true;
  }

  /// Suspends the current request of a [WireHandler], and those behind it, until [#release]. The
  /// handler returns without a response.
  public void hold(Pause reason) {
    suspended = true;
    begin(reason);
  }

  /// Suspends the current request of a [WireHandler] until the connection's next turn.
  public void yieldTurn() {
    suspended = true;
    connection.turns().awaitTurn();
  }

  /// Resumes a suspended request. On the loop, outside of the handler.
  public void release(Pause reason) {
    metadata.end();
    end(reason);
  }

  /// @return whether the handler has suspended its request
  boolean onHandlerReturned() {
    if (suspended) {
      suspended = false;
      return true;
    }
    metadata.end();
    return false;
  }
}
