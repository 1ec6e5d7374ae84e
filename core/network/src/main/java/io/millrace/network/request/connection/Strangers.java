package io.millrace.network.request.connection;

import io.millrace.network.request.gate.ConnectionGate;
import io.millrace.runtime.Clock;
import io.millrace.runtime.EventLoop;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/// Connections of one loop on which nobody has signed in yet. While others wait for their place
/// they are closed, the oldest first: else a few strangers that say nothing could keep everybody
/// out.
final class Strangers {

  /// So long a client may take to sign in, whoever waits.
  static final long GRACE_NANOS = 1_000_000_000L;

  private final EventLoop loop;
  private final Clock clock;
  private final Collection<WireConnection> connections;
  private boolean looksAgain;

  /// @param connections of the loop, as they change
  Strangers(EventLoop loop, Clock clock, Collection<WireConnection> connections) {
    this.loop = loop;
    this.clock = clock;
    this.connections = connections;
  }

  /// Closes as many as there are others that wait, and looks again when the next has had its time.
  void makeRoom(ConnectionGate gate) {
    WireConnection oldest = oldest(gate);
    while (oldest != null && waitNanos(oldest) <= 0) {
      oldest.context().counters().onRefused();
      oldest.close();
      oldest = oldest(gate);
    }
    if (oldest != null && !looksAgain) {
      looksAgain = true;
      loop.schedule(
          waitNanos(oldest),
          () -> {
            looksAgain = false;
            makeRoom(gate);
          });
    }
  }

  private long waitNanos(WireConnection stranger) {
    return stranger.admission().sinceNanos() + GRACE_NANOS - clock.nanos();
  }

  /// Null where there is none whose place anybody wants.
  private @Nullable WireConnection oldest(ConnectionGate gate) {
    WireConnection oldest = null;
    for (WireConnection connection : connections) {
      if (connection.admission().isAdmitted()
          && connection.isOfStranger()
          && (oldest == null
              || connection.admission().sinceNanos() < oldest.admission().sinceNanos())) {
        oldest = connection;
      }
    }
    return oldest != null && gate.isPlaceWanted(oldest.listener().name()) ? oldest : null;
  }
}
