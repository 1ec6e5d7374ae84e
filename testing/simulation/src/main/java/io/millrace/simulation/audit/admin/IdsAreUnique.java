package io.millrace.simulation.audit.admin;

import io.millrace.simulation.audit.InvariantBroken;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/// No topic has the id that another had.
final class IdsAreUnique {

  private final Map<Uuid, String> topics = new LinkedHashMap<>();

  void created(String topic, Uuid id) {
    String other = topics.putIfAbsent(id, topic);
    if (other != null && !other.equals(topic)) {
      throw new InvariantBroken(IdsAreUnique.class, topic + " has the id of " + other + ": " + id);
    }
  }
}
