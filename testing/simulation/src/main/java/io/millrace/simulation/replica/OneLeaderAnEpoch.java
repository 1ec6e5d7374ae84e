package io.millrace.simulation.replica;

import io.millrace.simulation.audit.InvariantBroken;
import java.util.LinkedHashMap;
import java.util.Map;

/// In a partition's epoch, one broker at most leads.
final class OneLeaderAnEpoch {

  private final Map<Reign, Integer> leaders = new LinkedHashMap<>();

  /// Reigns seen so far.
  int reigns() {
    return leaders.size();
  }

  void leads(int broker, Reign reign) {
    Integer other = leaders.putIfAbsent(reign, broker);
    if (other != null && other != broker) {
      throw new InvariantBroken(
          OneLeaderAnEpoch.class,
          String.format("brokers %d and %d both led %s", other, broker, reign));
    }
  }
}
