package io.millrace.acceptance.parity;

import io.millrace.acceptance.parity.Counts.Key;
import io.millrace.acceptance.parity.Counts.Metric;
import io.millrace.acceptance.parity.GroupSpec.Commits;
import io.millrace.acceptance.parity.ProducerSpec.Delivery;
import io.millrace.acceptance.parity.Scenario.Event;
import io.millrace.acceptance.parity.Scenario.Library;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/// The rows of `docs/differences.md` by which a client may fare worse than on Kafka.
enum AcceptedDifference {
  /// Kafka acknowledges these records at once, and loses them if the leader is replaced.
  ACKS_1_WAITS("a broker is paused, or cut off from the active controller"),

  /// A restarted broker leads again during a later event, while Kafka's next election is still
  /// minutes away. On Kafka too, a leader's move loses `acks=0` writes, and its silence loses those
  /// and reorders librdkafka's.
  LEADERS_RETURN("a broker restarts"),

  /// kafkajs can keep committing to the former coordinator. It does so on Kafka too, where the
  /// coordinator moves at other times, and mostly after a run has ended.
  KAFKAJS_COORDINATOR("a group's coordinator moves");

  /// How long after a fault its leaders may take to replicate again.
  private static final int RECOVERY_SECONDS = 4;

  /// kafkajs sends `acks=0` writes to the former leader until it refreshes its metadata.
  private static final int METADATA_AGE_SECONDS = 5;

  /// How long kafkajs may commit to the former coordinator: about a minute, and a rebalance.
  private static final int STALE_COORDINATOR_SECONDS = 75;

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
          failsOver
              && scenario.producer(key.client()).stream()
                  .anyMatch(it -> count <= harmOfReturn(scenario, events, it, key.metric()));
      case KAFKAJS_COORDINATOR ->
          failsOver
              && events.stream().anyMatch(it -> mayMoveCoordinator(scenario, it.fault()))
              && scenario.group(key.client()).stream()
                  .anyMatch(it -> count <= harmOfFailedCommits(scenario, it, key.metric()));
    };
  }

  /// The records that the return of a broker from an earlier event can harm in the last one.
  private static int harmOfReturn(
      Scenario scenario, List<Event> events, ProducerSpec producer, Metric metric) {
    List<Event> earlier = events.subList(0, events.size() - 1);
    List<Integer> restarted =
        scenario.topology().brokers().stream()
            .filter(broker -> earlier.stream().anyMatch(it -> it.fault().restarts(broker)))
            .toList();
    Fault fault = events.getLast().fault();
    int seconds = Collections.disjoint(restarted, silentNodes(fault)) ? 0 : silentSeconds(fault);
    if (metric == Metric.LOST && producer.delivery() == Delivery.ACKS_0 && !restarted.isEmpty()) {
      int stale = producer.library() == Library.KAFKAJS ? METADATA_AGE_SECONDS : 0;
      return (seconds + stale) * ProducerSpec.RECORDS_PER_SECOND;
    }
    boolean reorders = producer.library() == Library.LIBRDKAFKA && !producer.deduplicates();
    return metric == Metric.REORDERED && reorders ? seconds * ProducerSpec.RECORDS_PER_SECOND : 0;
  }

  private static int silentSeconds(Fault fault) {
    return switch (fault) {
      case Fault.Pause pause -> pause.seconds();
      case Fault.Cut cut -> cut.seconds();
      case Fault.Overlap(var cut, Fault.Kill kill) -> cut.seconds() + kill.seconds();
      case Fault.Overlap(var cut, var second) -> cut.seconds() + silentSeconds(second);
      default -> 0;
    };
  }

  private static List<Integer> silentNodes(Fault fault) {
    return switch (fault) {
      case Fault.Pause pause -> pause.nodes();
      case Fault.Cut cut -> cut.nodes();
      case Fault.Overlap(var cut, var second) ->
          Stream.concat(cut.nodes().stream(), silentNodes(second).stream()).toList();
      default -> List.of();
    };
  }

  private static boolean mayMoveCoordinator(Scenario scenario, Fault fault) {
    List<Integer> brokers = scenario.topology().brokers();
    return switch (fault) {
      case Fault.Cut cut -> cut.traffic() != Fault.Traffic.REPLICATION;
      case Fault.Pause pause -> !Collections.disjoint(brokers, pause.nodes());
      case Fault.Overlap(var cut, var second) ->
          mayMoveCoordinator(scenario, cut) || mayMoveCoordinator(scenario, second);
      default -> brokers.stream().anyMatch(fault::restarts);
    };
  }

  /// Any failed commit causes replays. A manual one also blocks the application while it retries.
  private static int harmOfFailedCommits(Scenario scenario, GroupSpec group, Metric metric) {
    if (group.library() != Library.KAFKAJS || group.commits() == Commits.NEVER) {
      return 0;
    }
    return switch (metric) {
      case REPLAYED ->
          STALE_COORDINATOR_SECONDS * ProducerSpec.RECORDS_PER_SECOND * scenario.producers().size();
      case STALLED_SECONDS -> group.commits() == Commits.AUTOMATIC ? 0 : STALE_COORDINATOR_SECONDS;
      default -> 0;
    };
  }
}
