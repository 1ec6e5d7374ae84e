package io.millrace.network.request.connection;

import java.util.EnumSet;
import java.util.Set;

/// The reasons for which nothing is read from a connection: it is read while there is none. Belongs
/// to the connection's loop.
///
/// Reasons that follow from the connection's state are looked at again by [#review]. Those that a
/// handler has named end by [#release]; the request is then handled again, from the same bytes.
public final class ReadPauses {

  /// Between two attempts of a request that waits for metadata.
  static final long METADATA_STEP_NANOS = 2_000_000L;

  private final WireConnection connection;
  private final RequestPath path;
  private final ConnectionMemory memory;
  private final ResponseQueue responses;
  private final MetadataPatience metadata = new MetadataPatience();
  private final EnumSet<Pause> reasons = EnumSet.noneOf(Pause.class);

  ReadPauses(
      WireConnection connection,
      RequestPath path,
      ConnectionMemory memory,
      ResponseQueue responses) {
    this.connection = connection;
    this.path = path;
    this.memory = memory;
    this.responses = responses;
  }

  boolean isEmpty() {
    return reasons.isEmpty();
  }

  /// For logs and figures.
  Set<Pause> reasons() {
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
    if (reasons.remove(reason)) {
      readOn();
    }
  }

  /// Looks whether all reasons are over.
  void review() {
    if (!reasons.isEmpty()) {
      readOn();
    }
  }

  /// Reads on, unless a reason is left or has come up meanwhile. Where a request may start behind
  /// others, the receive buffer is offered again, and its API decides.
  private void readOn() {
    if (connection.isClosed()) {
      return;
    }
    set(Pause.NOT_SERVING, !path.isServing(connection.listener().role()));
    set(Pause.MEMORY, memory.isWaiting());
    set(Pause.UNREAD_RESPONSES, responses.isUnread());
    set(Pause.UNANSWERED_REQUESTS, !responses.mayStartAny());
    if (reasons.isEmpty()) {
      connection.transport().setReading(true);
    }
  }

  private void set(Pause reason, boolean holds) {
    if (holds) {
      reasons.add(reason);
    } else {
      reasons.remove(reason);
    }
  }

  /// Has the request that a [WireHandler] handles wait for metadata that is on its way: the client
  /// could only ask again, later. The handler returns without having changed or added anything, and
  /// is given the request again in a moment. On the loop.
  ///
  /// @return false where the request has waited long enough
  public boolean awaitMetadata() {
    if (!metadata.allows(path.clock().nanos())) {
      return false;
    }
    begin(Pause.METADATA);
    connection.loop().schedule(METADATA_STEP_NANOS, () -> end(Pause.METADATA));
    return true;
  }

  /// Has the request that a [WireHandler] handles wait, and those behind it, until [#release]. The
  /// handler returns without having added a response, and is given the request again, from the same
  /// bytes. On the loop.
  public void hold(Pause reason) {
    begin(reason);
  }

  /// What a request was held for is there. On the loop, outside of the handler.
  public void release(Pause reason) {
    metadata.reset();
    end(reason);
  }

  /// Whether the request that a handler returned from waits, to be handled again. If not, it is
  /// over.
  boolean holdRequest() {
    if (!reasons.isEmpty() && reasons.stream().anyMatch(Pause::holdsRequest)) {
      return true;
    }
    metadata.reset();
    return false;
  }
}
