package io.millrace.simulation.client.rights;

import java.util.Map;

/// What the brokers know of a client's rights: the run looks into them.
public interface AppliedRights {

  /// Whether the client may read, by the id of each broker that serves.
  Map<Integer, Boolean> now();

  /// Whether every broker serves.
  boolean areComplete();
}
