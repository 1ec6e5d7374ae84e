package io.millrace.cli.records;

import io.millrace.toolkit.CommandFailure;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/// The topics that `consume` reads: those named, or those that match a pattern at some time.
final class Subscription {
  private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(5);
  private static final Duration REFRESH_TIMEOUT = Duration.ofSeconds(1);

  private final @Nullable Pattern pattern;
  private List<String> topics;
  private final Set<TopicPartition> matches = new HashSet<>();
  private Set<String> missingTopics = Set.of();
  private long refreshedNs;

  Subscription(List<String> topics, @Nullable Pattern pattern) {
    this.topics = topics.stream().distinct().toList();
    this.pattern = pattern;
  }

  /// The topics at the start.
  ///
  /// @throws CommandFailure if the pattern matches none
  List<String> resolve(Consumer<?, ?> consumer) {
    if (pattern != null && !match(pattern, consumer.listTopics())) {
      throw CommandFailure.failed(
          "no topic matches " + pattern,
          "the regular expression must match a whole name, as in 'orders.*'; see millrace topic list");
    }
    return topics;
  }

  /// Evaluates the pattern again, if that is due.
  ///
  /// @return whether further partitions match
  boolean refresh(Consumer<?, ?> consumer) {
    if (pattern == null || System.nanoTime() - refreshedNs < REFRESH_INTERVAL.toNanos()) {
      return false;
    }
    try {
      return match(pattern, consumer.listTopics(REFRESH_TIMEOUT));
    } catch (TimeoutException _) {
      refreshedNs = System.nanoTime();
      return false;
    }
  }

  /// A match is kept, because a broker with stale metadata may omit it.
  private boolean match(Pattern wanted, Map<String, List<PartitionInfo>> all) {
    refreshedNs = System.nanoTime();
    boolean added =
        matches.addAll(
            all.entrySet().stream()
                .filter(
                    it -> !it.getKey().startsWith("__") && wanted.matcher(it.getKey()).matches())
                .flatMap(it -> it.getValue().stream())
                .map(info -> new TopicPartition(info.topic(), info.partition()))
                .toList());
    topics = matches.stream().map(TopicPartition::topic).distinct().toList();
    missingTopics = Set.copyOf(topics.stream().filter(it -> !all.containsKey(it)).toList());
    return added;
  }

  /// Whether the pattern has matched this topic, but the latest metadata lacks it.
  boolean isMissing(String topic) {
    return missingTopics.contains(topic);
  }

  List<String> topics() {
    return topics;
  }

  /// The partitions that the pattern has matched.
  Set<TopicPartition> matches() {
    return Set.copyOf(matches);
  }
}
