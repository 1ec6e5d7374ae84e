package io.millrace.admin.health;

import java.util.Collection;
import java.util.List;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.TopicPartition;

/// Something that is wrong with a cluster, and what to do about it.
///
/// @param remedy empty if the problem resolves itself
/// @param groups named in the text; only users who may describe them see the problem
public record Problem(
    ProblemKind kind,
    String text,
    String remedy,
    List<TopicPartition> partitions,
    List<Integer> brokers,
    List<String> groups) {
  private static final int NAMED = 5;

  public static Problem of(ProblemKind kind, String text, String remedy) {
    return new Problem(kind, text, remedy, List.of(), List.of(), List.of());
  }

  public Problem on(Collection<TopicPartition> affected) {
    return new Problem(kind, text, remedy, List.copyOf(affected), brokers, groups);
  }

  public Problem at(Collection<Integer> affected) {
    return new Problem(kind, text, remedy, partitions, List.copyOf(affected), groups);
  }

  public Problem inGroup(String group) {
    return new Problem(kind, text, remedy, partitions, brokers, List.of(group));
  }

  public Problem redacted(UnaryOperator<String> redact) {
    return new Problem(kind, redact.apply(text), remedy, partitions, brokers, groups);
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
