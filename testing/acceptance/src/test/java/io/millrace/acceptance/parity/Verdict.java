package io.millrace.acceptance.parity;

import static io.millrace.acceptance.parity.ProducerSpec.RECORDS_PER_SECOND;

import io.millrace.acceptance.parity.Counts.Key;
import io.millrace.acceptance.parity.Counts.Metric;
import io.millrace.acceptance.parity.Scenario.Library;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/// Decides whether Millrace is worse than Kafka in a scenario.
///
/// A count is too high if it exceeds one and a half times Kafka's by more than its [#slack]. It
/// fails the scenario if it is too high in two runs on Millrace, compared with each of two runs on
/// Kafka. A run that has ended before an event does not refute the other run's count. A broken
/// guarantee fails at once, whatever Kafka does, unless the client is kafkajs, which breaks them
/// itself.
///
/// @param judgesTime false on a machine that may be busy
record Verdict(Scenario scenario, boolean judgesTime) {
  private static final Set<Metric> GUARANTEES =
      Set.of(Metric.LOST, Metric.DUPLICATED, Metric.REORDERED);

  record Excess(Key key, List<Long> kafka, List<Long> millrace) {
    @Override
    public String toString() {
      return "event %d, %s, %s: Millrace %s, Kafka %s"
          .formatted(key.event(), key.client(), key.metric(), millrace, kafka);
    }
  }

  /// The counts that fail the scenario. Each function makes the run with that number, and is called
  /// only if that can change the result: Kafka does not run if no count exceeds its slack.
  List<Excess> excesses(IntFunction<Counts> runKafka, IntFunction<Counts> runMillrace) {
    List<Counts> kafka = new ArrayList<>();
    List<Counts> millrace = new ArrayList<>();
    for (int run = 1; run <= 2; run++) {
      millrace.add(runMillrace.apply(run));
      if (!brokenGuarantees(millrace).isEmpty()) {
        return describe(brokenGuarantees(millrace), kafka, millrace);
      }
      if (!tooHigh(kafka, millrace).isEmpty()) {
        kafka.add(runKafka.apply(run));
      }
      if (tooHigh(kafka, millrace).isEmpty()) {
        return List.of();
      }
    }
    return describe(tooHigh(kafka, millrace), kafka, millrace);
  }

  private static List<Excess> describe(List<Key> keys, List<Counts> kafka, List<Counts> millrace) {
    return keys.stream().map(key -> new Excess(key, all(kafka, key), all(millrace, key))).toList();
  }

  private static List<Long> all(List<Counts> runs, Key key) {
    return runs.stream().map(counts -> counts.get(key)).toList();
  }

  private List<Key> brokenGuarantees(List<Counts> runs) {
    return runs.getLast().keys().stream()
        .filter(key -> GUARANTEES.contains(key.metric()) && slack(key) == 0)
        .filter(key -> !isKafkajs(key.client()))
        .toList();
  }

  private boolean isKafkajs(String client) {
    return scenario
        .producer(client)
        .map(ProducerSpec::library)
        .or(() -> scenario.group(client).map(GroupSpec::library))
        .equals(Optional.of(Library.KAFKAJS));
  }

  private List<Key> tooHigh(List<Counts> kafka, List<Counts> millrace) {
    return millrace.stream()
        .flatMap(run -> run.keys().stream())
        .distinct()
        .filter(key -> judgesTime || key.metric() != Metric.STALLED_SECONDS)
        .filter(key -> !followsStaleMetadata(key))
        .filter(key -> kafka.isEmpty() || kafka.stream().anyMatch(run -> run.covers(key)))
        .filter(key ->
            millrace.stream()
                .filter(run -> run.covers(key))
                .allMatch(run -> isTooHigh(key, run.get(key), kafka)))
        .toList();
  }

  /// A Java 4.4 consumer with the new protocol and a pattern requests metadata by topic id. Once
  /// one of those topics is deleted, it fails to apply any response, from Kafka too.
  private boolean followsStaleMetadata(Key key) {
    return (key.metric() == Metric.STALLED_SECONDS || key.metric() == Metric.SKIPPED)
        && scenario
            .group(key.client())
            .filter(it -> it.consumerProtocol() && it.pattern())
            .isPresent()
        && scenario.events().stream()
            .limit(key.event())
            .flatMap(event -> event.calls().stream())
            .anyMatch(AdminCall.Delete.class::isInstance);
  }

  private boolean isTooHigh(Key key, long count, List<Counts> kafka) {
    long reference = kafka.stream().mapToLong(run -> run.get(key)).max().orElse(0);
    return count > reference * 3 / 2 + slack(key)
        && Stream.of(AcceptedDifference.values())
            .noneMatch(it -> it.explains(scenario, key, count));
  }

  /// How much two runs on the same broker may differ.
  private int slack(Key key) {
    return scenario
        .producer(key.client())
        .map(producer -> slack(producer, key.metric()))
        .or(() -> scenario.group(key.client()).map(group -> slack(group, key.metric())))
        .orElse(0);
  }

  /// Without a guarantee, a fault may affect the records of one second.
  private static int slack(ProducerSpec producer, Metric metric) {
    return switch (metric) {
      case LOST -> producer.waitsForAllReplicas() ? 0 : RECORDS_PER_SECOND;
      case DUPLICATED, REORDERED -> producer.deduplicates() ? 0 : RECORDS_PER_SECOND;
      case ERRORS -> 2;
      case STALLED_SECONDS -> 4;
      case SKIPPED, REPLAYED -> 0;
    };
  }

  /// Automatic commits, heartbeats and metadata refreshes are up to five seconds apart. A group
  /// that starts from the end skips its share of those seconds in a new partition. A rebalance
  /// between a read and its commit replays one batch.
  private int slack(GroupSpec group, Metric metric) {
    int oneSecond = RECORDS_PER_SECOND * scenario.producers().size();
    int slowSeconds = group.slow() ? GroupSpec.SLOW_BATCH_MS / 1_000 : 0;
    return switch (metric) {
      case REPLAYED ->
          switch (group.commits()) {
            case AUTOMATIC -> 5 * oneSecond;
            case EACH_BATCH, FIRST_TOPIC -> (1 + slowSeconds) * oneSecond;
            case NEVER -> 0;
          };
      case SKIPPED -> group.fromEnd() ? oneSecond : 0;
      case ERRORS -> 3;
      case STALLED_SECONDS -> 8;
      case LOST, DUPLICATED, REORDERED -> 0;
    };
  }
}
