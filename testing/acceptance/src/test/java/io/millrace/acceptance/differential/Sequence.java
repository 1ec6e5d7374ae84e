package io.millrace.acceptance.differential;

import io.millrace.acceptance.harness.Suite;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// The steps of one seed, on topics and transactional ids of their own.
final class Sequence {
  private static final String EXPIRING = "expiring";

  private final Comparison comparison;
  private final Choices choices;
  private final Administration administration;
  private final Reads reads;
  private final List<Partition> partitions = new ArrayList<>();
  private final List<Transactions> transactions = new ArrayList<>();
  private final List<Consumer<Partition>> steps = new ArrayList<>();

  private Sequence(Comparison comparison, long seed) {
    this.comparison = comparison;
    choices = new Choices(seed);
    administration = new Administration(comparison, choices);
    reads = new Reads(comparison, choices);
  }

  static void run(Cluster kafka, Cluster millrace, long seed, int length) {
    var comparison = new Comparison(kafka, millrace);
    try {
      new Sequence(comparison, seed).run(length);
    } catch (AssertionError e) {
      System.out.println(comparison.transcript());
      throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
    }
  }

  private void run(int length) {
    List<String> topics = List.of(Suite.unique("kept"), Suite.unique(EXPIRING));
    partitions.addAll(administration.createTopic(topics.getFirst(), 2, Map.of()));
    partitions.addAll(
        administration.createTopic(topics.getLast(), 1, Map.of("delete.retention.ms", "0")));
    addProducers();
    addTransactions();
    add(30, reads::fetch);
    add(40, reads::listOffsets);
    add(10, reads::findEndOfEpoch);
    add(5, reads::describeProducers);
    add(5, administration::trim);
    add(7, administration::changeSetting);
    add(4, administration::reassign);
    add(1, this::compact);
    for (int step = 0; step < length; step++) {
      choices.of(steps).accept(choices.of(partitions));
    }
    partitions.forEach(reads::fetchAll);
    transactions.forEach(Transactions::endIfOpen);
    administration.deleteTopics(topics);
  }

  private void add(int weight, Consumer<Partition> step) {
    steps.addAll(Collections.nCopies(weight, step));
  }

  private void addProducers() {
    var plain = new Producer(comparison, choices, null, choices.version(ApiKeys.PRODUCE, 3));
    add(15, plain::write);
    var idempotent = new Producer(comparison, choices, null, choices.version(ApiKeys.PRODUCE, 3));
    idempotent.enableIdempotence();
    add(
        30,
        partition -> {
          if (idempotent.write(partition) != Errors.NONE && choices.oneIn(4)) {
            idempotent.bumpEpoch();
          }
        });
    add(10, _ -> idempotent.retry());
  }

  private void addTransactions() {
    for (boolean bumpsEpoch : List.of(false, true)) {
      var client = new Transactions(comparison, choices, Suite.unique("application"), bumpsEpoch);
      transactions.add(client);
      add(15, client::write);
      add(3, _ -> ended(client::retry));
      add(2, client::commitOffset);
      add(2, client::fetchOffset);
      add(7, _ -> ended(client::end));
      add(1, _ -> ended(client::restart));
    }
  }

  /// Markers move the end offsets.
  private void ended(Runnable ending) {
    ending.run();
    partitions.forEach(partition -> partition.awaitReplication(comparison));
  }

  private void compact(Partition partition) {
    transactions.forEach(Transactions::endIfOpen);
    List<Partition> all = partitions.stream().filter(p -> p.topic.equals(partition.topic)).toList();
    // Avoids KnownDifference.MARKER_AFTER_TRIM. The other topic keeps all markers.
    if (partition.topic.startsWith(EXPIRING)) {
      all.forEach(administration::trimRestOfTransactions);
    }
    new Compaction(comparison, administration)
        .compact(all, choices.of(List.of("compact", "compact,delete")));
    all.forEach(reads::fetchAll);
  }
}
