package io.millrace.metadata.placement;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.metadata.placement.UsableBroker;

/// Counts the leaderships that each broker would have after the loss of each rack. The controller
/// elects the first in-sync replica of an assignment, so a partition's *successor* is its second
/// replica.
///
/// The counts span topics, because a small topic cannot be even by itself. They are only in memory:
/// placement keeps them even, so starting again from zero loses little.
final class Successors {
  private record Takeover(String rack, int broker) {}

  private final Map<Takeover, Integer> counts = new HashMap<>();
  private final Map<Integer, Integer> leaderships = new HashMap<>();
  private Set<UsableBroker> brokers = new HashSet<>();

  /// Starts again if the brokers have changed, or a new one would become every successor.
  void onBrokers(List<UsableBroker> usable) {
    Set<UsableBroker> current = new HashSet<>(usable);
    if (!current.equals(brokers)) {
      brokers = current;
      counts.clear();
      leaderships.clear();
    }
  }

  void addLeader(UsableBroker leader) {
    leaderships.merge(leader.id(), 1, Integer::sum);
  }

  /// The partitions that `successor` leads while the rack of `leader` is down.
  int count(UsableBroker leader, UsableBroker successor) {
    return leaderships.getOrDefault(successor.id(), 0)
        + counts.getOrDefault(takeover(leader, successor), 0);
  }

  void add(UsableBroker leader, UsableBroker successor) {
    counts.merge(takeover(leader, successor), 1, Integer::sum);
  }

  /// A broker without a rack fails alone.
  private static Takeover takeover(UsableBroker leader, UsableBroker successor) {
    return new Takeover(leader.rack().orElseGet(() -> "broker " + leader.id()), successor.id());
  }
}
