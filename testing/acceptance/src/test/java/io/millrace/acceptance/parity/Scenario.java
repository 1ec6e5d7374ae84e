package io.millrace.acceptance.parity;

import io.millrace.acceptance.chaos.Topology;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Everything that a seed decides.
///
/// @param topics the two topics that carry records
/// @param pattern matches these topics, and the empty ones that the events create
record Scenario(
    long seed,
    Topology topology,
    Security security,
    List<Topic> topics,
    String pattern,
    List<ProducerSpec> producers,
    List<GroupSpec> groups,
    List<Event> events) {

  /// The clients' listener.
  enum Security {
    PLAINTEXT,
    /// TLS, where Java clients renew their keys every 32 KiB.
    SSL,
    /// The same with SASL sessions that expire after 20 s. kafkajs renews its session 10 s early.
    SASL_SSL
  }

  enum Library {
    JAVA,
    LIBRDKAFKA,
    KAFKAJS
  }

  /// @param replicas the brokers of each partition, so that both clusters have the same leaders
  record Topic(String name, List<List<Integer>> replicas, int minInSync) {}

  /// @param calls made one after another, starting one second into the fault
  record Event(Fault fault, List<AdminCall> calls) {}

  Optional<ProducerSpec> producer(String name) {
    return producers.stream().filter(it -> it.name().equals(name)).findAny();
  }

  Optional<GroupSpec> group(String name) {
    return groups.stream().filter(it -> it.name().equals(name)).findAny();
  }

  /// A line for each part.
  String describe() {
    List<String> lines =
        new ArrayList<>(List.of("seed " + seed + ": " + topology + ", " + security));
    Stream.of(topics, producers, groups).flatMap(List::stream).forEach(it -> lines.add("  " + it));
    for (int i = 0; i < events.size(); i++) {
      lines.add("  event " + (i + 1) + ": " + events.get(i).fault() + " " + events.get(i).calls());
    }
    return String.join("\n", lines);
  }
}
