package io.millrace.console.health;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/// Something that is wrong with a cluster, and what to do about it.
///
/// @param blocking whether somebody cannot write or read because of it, or will not be able to
///   after the next election
/// @param kind for programs: `below_min_isr`
/// @param text the sentence for people
/// @param remedy what to do; empty where time mends it
/// @param partitions whom it concerns
/// @param brokers whom it concerns
public record Problem(
    boolean blocking,
    String kind,
    String text,
    String remedy,
    List<TopicPartition> partitions,
    List<Integer> brokers) {
  private static final int NAMED = 5;

  static Problem blocking(String kind, String text, String remedy) {
    return new Problem(true, kind, text, remedy, List.of(), List.of());
  }

  static Problem warning(String kind, String text, String remedy) {
    return new Problem(false, kind, text, remedy, List.of(), List.of());
  }

  Problem on(Collection<TopicPartition> concerned) {
    return new Problem(blocking, kind, text, remedy, List.copyOf(concerned), brokers);
  }

  Problem at(Collection<Integer> concerned) {
    return new Problem(blocking, kind, text, remedy, partitions, List.copyOf(concerned));
  }

  /// Whether it is about disks, stores, clocks or controllers rather than what clients see.
  public boolean isOfMachines() {
    return kind.startsWith("disk_")
        || kind.equals(StoredRecords.STORE_FAILS)
        || kind.equals("clock")
        || kind.equals("voter_silent");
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
        "severity", blocking ? "error" : "warning",
        "kind", kind,
        "text", text,
        "remedy", remedy,
        "partitions", partitions.stream().map(Object::toString).toList(),
        "brokers", brokers);
  }

  void addTo(List<String> lines) {
    String named = partitions.isEmpty() ? "" : ": " + named(partitions);
    lines.add((blocking ? "error    " : "warning  ") + text + named);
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
