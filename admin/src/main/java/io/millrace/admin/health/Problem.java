package io.millrace.admin.health;

import java.util.Collection;
import java.util.List;
import org.apache.kafka.common.TopicPartition;

/// Something that is wrong with a cluster, and what to do about it.
///
/// @param remedy empty if the problem resolves itself
public record Problem(
    ProblemKind kind,
    String text,
    String remedy,
    List<TopicPartition> partitions,
    List<Integer> brokers) {
  private static final int NAMED = 5;

  public static Problem of(ProblemKind kind, String text, String remedy) {
    return new Problem(kind, text, remedy, List.of(), List.of());
  }

  public Problem on(Collection<TopicPartition> affected) {
    return new Problem(kind, text, remedy, List.copyOf(affected), brokers);
  }

  public Problem at(Collection<Integer> affected) {
    return new Problem(kind, text, remedy, partitions, List.copyOf(affected));
  }

  void addTo(List<String> lines) {
    String named = partitions.isEmpty() ? "" : ": " + named(partitions);
    lines.add((kind.isError() ? "error    " : "warning  ") + text + named);
    if (!remedy.isEmpty()) {
      lines.add("         " + remedy);
    }
  }

  private static String named(List<TopicPartition> partitions) {
    String first =
        String.join(", ", partitions.stream().limit(NAMED).map(Object::toString).toList());
    return partitions.size() <= NAMED
        ? first
        : first + " and " + (partitions.size() - NAMED) + " more";
  }
}
