package io.millrace.server.clock;

import io.millrace.admin.report.ClockStatus;
import io.millrace.runtime.Invariant;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The readings of one round. Immutable.
///
/// @param origins by node id, including this node's
/// @param voters the quorum's voters, except those that abstain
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
    return (voters.isEmpty() || isMajority(own(), voters)) && hasSupport();
  }

  /// Whether most readings agree with this node.
  boolean hasSupport() {
    return isMajority(own(), origins.keySet());
  }

  /// The later of the quorum's origin and this node's. A time that is too early would reject the
  /// timestamps of clients, and make new data look old.
  OptionalLong tieBreak() {
    return quorum().stream().map(origin -> Math.max(origin, own())).findFirst();
  }

  /// The voters that count after a round. If some report no time, a majority may be out of reach
  /// although the quorum works. An unreachable minority then abstains too.
  static Set<Integer> counted(Set<Integer> voters, Set<Integer> read, Set<Integer> unsupported) {
    Set<Integer> counted = new TreeSet<>(voters);
    if (counted.removeAll(unsupported)
        && 2 * counted.stream().filter(id -> !read.contains(id)).count() < voters.size()) {
      counted.retainAll(read);
    }
    return counted;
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
