package io.millrace.simulation.audit;

import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/// In a generation of the classic protocol, or a member epoch of KIP-848, a partition has one owner
/// at most.
final class OneOwnerAGeneration {

  private final String group;
  private final Map<Ownership, String> owners = new LinkedHashMap<>();

  private record Ownership(int generation, TopicPartition partition) {}

  OneOwnerAGeneration(String group) {
    this.group = group;
  }

  /// The coordinator has told a member that the partition is its own.
  void owned(String member, int generation, TopicPartition partition) {
    String other = owners.putIfAbsent(new Ownership(generation, partition), member);
    if (other != null && !other.equals(member)) {
      throw new InvariantBroken(
          OneOwnerAGeneration.class,
          String.format(
              "%s: %s and %s both own %s in generation %d",
              group, other, member, partition, generation));
    }
  }

  /// Generations in which somebody owned something.
  long generations() {
    return owners.keySet().stream().mapToInt(Ownership::generation).distinct().count();
  }
}
