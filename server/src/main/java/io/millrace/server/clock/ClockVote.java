package io.millrace.server.clock;

import io.millrace.admin.report.ClockStatus;
import io.millrace.runtime.Invariant;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Stream;

/// The readings of one round. Immutable.
///
/// @param origins by node id, including this node's
/// @param voters the quorum's voters, except those that responded without a time
/// @param hasPeers whether another node should have reported a time
record ClockVote(
    int self, SortedMap<Integer, Long> origins, Set<Integer> voters, boolean hasPeers) {

  static boolean agree(long aMs, long bMs) {
    return Math.abs(aMs - bMs) <= ClockStatus.TOLERANCE_MS;
  }

  long own() {
    return Invariant.present(origins.get(self), "this node's reading");
  }

  boolean isAlone() {
    return origins.size() == 1;
  }

  /// Whether most voters, and most of all readings, agree with this node.
  boolean confirms() {
    return isMajority(own(), voters) && isMajority(own(), origins.keySet());
  }

  /// The origin that most readings share, preferably this node's. A node that disagrees needs two
  /// others to be outvoted.
  OptionalLong majority() {
    return Stream.concat(Stream.of(own()), origins.values().stream())
        .mapToLong(Long::longValue)
        .filter(origin -> isMajority(origin, origins.keySet()))
        .findFirst();
  }

  /// The origin that most voters share.
  OptionalLong quorum() {
    return origins.values().stream()
        .mapToLong(Long::longValue)
        .filter(origin -> isMajority(origin, voters))
        .findFirst();
  }

  boolean isMajority(long origin, Set<Integer> nodes) {
    long agreeing =
        nodes.stream()
            .filter(id -> origins.get(id) instanceof Long other && agree(origin, other))
            .count();
    return 2 * agreeing > nodes.size();
  }

  /// How far each disagreeing clock is ahead of the majority's; without a majority, how far this
  /// node's is ahead of one that it disagrees with.
  List<ClockStatus.Skew> skews() {
    if (majority().isEmpty()) {
      return origins.values().stream()
          .filter(other -> !agree(other, own()))
          .limit(1)
          .map(other -> new ClockStatus.Skew(self, own() - other))
          .toList();
    }
    long reference = majority().getAsLong();
    return origins.entrySet().stream()
        .filter(node -> !agree(node.getValue(), reference))
        .map(node -> new ClockStatus.Skew(node.getKey(), node.getValue() - reference))
        .toList();
  }
}
