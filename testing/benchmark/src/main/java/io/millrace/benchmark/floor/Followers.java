package io.millrace.benchmark.floor;

import io.netty.buffer.ByteBuf;
import java.util.List;

/// Replicates the requests that this node has applied as a leader.
record Followers(List<FollowerConnection> connections, Turn turn, Journal journal) {

  /// @param then runs when all nodes have applied and synced the request, and its batches are
  ///   committed
  void replicate(ByteBuf frame, List<Replica> appended, Runnable then) {
    var commit =
        new Countdown(
            connections.size() + 1,
            () -> {
              appended.forEach(Replica::commitNextBatch);
              then.run();
            });
    journal.afterSync(commit);
    for (FollowerConnection follower : connections) {
      follower.forward(frame, commit);
    }
    turn.requestFlush();
  }
}
