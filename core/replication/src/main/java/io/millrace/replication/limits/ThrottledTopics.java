package io.millrace.replication.limits;

import io.millrace.metadata.config.ReassignmentThrottles;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.server.config.QuotaConfig;

/// Tracks which partitions have [ReassignmentThrottles], and which are named in Kafka's lists of
/// throttled replicas. A *foreign* partition is only named there: another tool throttles it with
/// the brokers' rates. On the metadata loop.
final class ThrottledTopics {
  private static final List<String> KAFKA_LISTS =
      List.of(
          QuotaConfig.LEADER_REPLICATION_THROTTLED_REPLICAS_CONFIG,
          QuotaConfig.FOLLOWER_REPLICATION_THROTTLED_REPLICAS_CONFIG);

  /// @param named partition numbers, or `*`
  private record Topic(ReassignmentThrottles throttles, Set<String> named) {
    Set<String> foreign() {
      Set<String> foreign = new TreeSet<>(named);
      throttles.rates().keySet().forEach(it -> foreign.remove(Integer.toString(it.partition())));
      return foreign;
    }
  }

  private static final Topic UNTHROTTLED = new Topic(ReassignmentThrottles.NONE, Set.of());

  private final Map<String, Topic> topics = new TreeMap<>();

  /// @return whether the settings newly name a foreign partition
  boolean update(String name, Map<String, String> settings) {
    Set<String> named = new TreeSet<>();
    for (String key : KAFKA_LISTS) {
      for (String entry : settings.getOrDefault(key, "").split(",", -1)) {
        if (!entry.isBlank()) {
          named.add(entry.split(":", -1)[0].strip());
        }
      }
    }
    var now =
        new Topic(ReassignmentThrottles.parse(settings.get(ReassignmentThrottles.KEY)), named);
    Topic before = now.equals(UNTHROTTLED) ? topics.remove(name) : topics.put(name, now);
    return !(before == null ? UNTHROTTLED : before).named().containsAll(now.foreign());
  }

  boolean hasForeignPartitions() {
    return topics.values().stream().anyMatch(topic -> !topic.foreign().isEmpty());
  }

  /// The rates that reassignments have of their own.
  Set<Long> rates() {
    Set<Long> rates = new TreeSet<>();
    topics.values().forEach(topic -> rates.addAll(topic.throttles().rates().values()));
    rates.remove(ReassignmentThrottles.BROKER_RATES);
    return rates;
  }
}
