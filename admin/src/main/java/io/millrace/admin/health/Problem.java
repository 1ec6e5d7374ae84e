package io.millrace.admin.health;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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

  /// An object of these names and values, in this order.
  static Map<String, Object> object(Object... namesAndValues) {
    Map<String, Object> object = new LinkedHashMap<>();
    for (int i = 0; i < namesAndValues.length; i += 2) {
      object.put(namesAndValues[i].toString(), namesAndValues[i + 1]);
    }
    return object;
  }

  Map<String, Object> toJson() {
    return object(
        "severity",
        kind.isError() ? "error" : "warning",
        "kind",
        kind.id(),
        "text",
        text,
        "remedy",
        remedy,
        "partitions",
        partitions.stream().map(Object::toString).toList(),
        "brokers",
        brokers);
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
