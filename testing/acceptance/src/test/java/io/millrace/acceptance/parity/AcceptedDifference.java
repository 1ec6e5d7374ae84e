package io.millrace.acceptance.parity;

import io.millrace.acceptance.parity.Counts.Key;
import io.millrace.acceptance.parity.Counts.Metric;
import io.millrace.acceptance.parity.GroupSpec.Commits;
import io.millrace.acceptance.parity.ProducerSpec.Delivery;
import io.millrace.acceptance.parity.Scenario.Event;
import io.millrace.acceptance.parity.Scenario.Library;
import java.util.List;

/// The rows of `docs/differences.md` by which a client may fare worse than on Kafka.
enum AcceptedDifference {
  /// Kafka acknowledges these records at once, and loses them if the leader is replaced.
  ACKS_1_WAITS("a broker is paused, or cut off from the active controller"),

  /// A restarted broker can lead again when it falls silent, while Kafka's next election is still
  /// minutes away. The silence of a leader reorders librdkafka's writes on Kafka too.
  LEADERS_RETURN("a broker restarts"),

  /// kafkajs can keep committing to the former coordinator. It does so on Kafka too, where the
  /// coordinator moves at other times, and mostly after a run has ended.
  KAFKAJS_COORDINATOR("a group's coordinator moves");

  /// How long after a fault its leaders may take to replicate again.
  private static final int RECOVERY_SECONDS = 4;

  /// The first cell of the row.
  final String row;

  AcceptedDifference(String row) {
    this.row = row;
  }

  boolean explains(Scenario scenario, Key key, long count) {
    if (key.event() == 0) {
      return false;
    }
    List<Event> events = scenario.events().subList(0, key.event());
    int silence = silentSeconds(events.getLast().fault());
    boolean failsOver = scenario.topology().brokers().size() > 1;
    return switch (this) {
      case ACKS_1_WAITS ->
          silence > 0
              && count <= silence + RECOVERY_SECONDS
              && key.metric() == Metric.STALLED_SECONDS
              && scenario.producer(key.client()).stream()
                  .anyMatch(it -> it.delivery() == Delivery.ACKS_1);
      case LEADERS_RETURN ->
          key.metric() == Metric.REORDERED
              && count <= silence * ProducerSpec.RECORDS_PER_SECOND
              && scenario.producer(key.client()).stream()
                  .anyMatch(it -> it.library() == Library.LIBRDKAFKA && !it.deduplicates())
              && silentNodes(events.getLast().fault()).stream()
                  .anyMatch(node -> events.stream().anyMatch(it -> it.fault().restarts(node)));
      case KAFKAJS_COORDINATOR ->
          failsOver
              && events.stream().anyMatch(it -> !(it.fault() instanceof Fault.None))
              && scenario.group(key.client()).stream()
                  .anyMatch(it -> dependsOnCommits(it, key.metric()));
    };
  }

  private static int silentSeconds(Fault fault) {
    return switch (fault) {
      case Fault.Pause pause -> pause.seconds();
      case Fault.Cut cut -> cut.seconds();
      default -> 0;
    };
  }

  private static List<Integer> silentNodes(Fault fault) {
    return switch (fault) {
      case Fault.Pause pause -> pause.nodes();
      case Fault.Cut cut -> cut.nodes();
      default -> List.of();
    };
  }

  /// Any failed commit causes replays. A manual one also blocks the application while it retries.
  private static boolean dependsOnCommits(GroupSpec group, Metric metric) {
    return group.library() == Library.KAFKAJS
        && group.commits() != Commits.NEVER
        && (metric == Metric.REPLAYED
            || (metric == Metric.STALLED_SECONDS && group.commits() != Commits.AUTOMATIC));
  }
}
