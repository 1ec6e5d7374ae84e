package io.millrace.cli.quorum;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.QuorumInfo.ReplicaState;
import org.apache.kafka.common.Uuid;

/// Under which directory ids a node fetches the metadata log right now.
///
/// A leader lists an observer for five minutes after its last fetch, so a node whose disk was
/// replaced is there twice, and the leader would take either as a voter. Who fetches is seen by two
/// looks: its last fetch lies behind the first one. All times are the leader's, in milliseconds.
final class FetchingDirectories {
  /// A replica asks again after half a second at the latest. One that was silent for so long is
  /// gone; before that nobody can tell.
  static final long SILENCE_MS = 3_000;

  /// One entry of the leader's list.
  ///
  /// @param lastFetchMs −1 where it never fetched
  record Replica(Uuid directory, long lastFetchMs) {}

  private FetchingDirectories() {}

  /// The directories that have fetched since the first look.
  ///
  /// @param replicas the entries of one node
  /// @param sinceMs when the first look was
  /// @param nowMs when this one was
  /// @return empty as long as one of them may or may not fetch
  static Optional<List<Uuid>> of(List<Replica> replicas, long sinceMs, long nowMs) {
    List<Uuid> fetching = new ArrayList<>();
    for (Replica replica : replicas) {
      if (replica.lastFetchMs > sinceMs) {
        fetching.add(replica.directory);
      } else if (nowMs - replica.lastFetchMs <= SILENCE_MS) {
        return Optional.empty();
      }
    }
    return Optional.of(fetching);
  }

  /// A node's entries among the voters or the observers.
  static List<Replica> replicas(List<ReplicaState> states, int id) {
    return states.stream()
        .filter(state -> state.replicaId() == id)
        .map(
            state -> new Replica(state.replicaDirectoryId(), state.lastFetchTimestamp().orElse(-1)))
        .toList();
  }

  /// When the leader answered: for itself it gives the current time.
  static long now(QuorumInfo quorum) {
    return Stream.concat(quorum.voters().stream(), quorum.observers().stream())
        .mapToLong(state -> state.lastFetchTimestamp().orElse(-1))
        .max()
        .orElse(-1);
  }
}
