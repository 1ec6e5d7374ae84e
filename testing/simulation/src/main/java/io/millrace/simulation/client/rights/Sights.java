package io.millrace.simulation.client.rights;

import io.millrace.runtime.Clock;
import io.millrace.simulation.audit.RightsHeld.Sight;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Since when each broker has known whether a client may read. Lives on one loop.
final class Sights {

  private final AppliedRights applied;
  private final Clock clock;
  private final Map<Integer, Sight> byBroker = new TreeMap<>();

  Sights(AppliedRights applied, Clock clock) {
    this.applied = applied;
    this.clock = clock;
  }

  /// Must be called more often than rights change.
  void look() {
    Map<Integer, Boolean> now = applied.now();
    byBroker.keySet().retainAll(now.keySet());
    now.forEach((broker, allowed) -> {
      Sight before = byBroker.get(broker);
      if (before == null || before.allowed() != allowed) {
        byBroker.put(broker, new Sight(allowed, clock.nanos()));
      }
    });
  }

  /// What the broker knows now, null while it does not serve.
  @Nullable Sight at(int broker) {
    look();
    return byBroker.get(broker);
  }

  /// Whether every broker serves and knows that.
  boolean agreeOn(boolean allowed) {
    look();
    return applied.areComplete()
        && byBroker.values().stream().allMatch(sight -> sight.allowed() == allowed);
  }
}
