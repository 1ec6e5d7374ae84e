package io.millrace.acceptance.power;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.Ledger;
import io.millrace.acceptance.year.Applications;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/// The year's [Applications] and [Ledger] on a [MachineCluster]: transactions, idempotent writes, a
/// group and a queue.
final class Workload implements AutoCloseable {
  private final MachineCluster cluster;
  private final Ledger ledger = new Ledger();
  private final Applications applications;

  /// Creates the topics, and starts the applications.
  ///
  /// @param settings of all topics, as `KEY=VALUE`
  Workload(MachineCluster cluster, String... settings) {
    this.cluster = cluster;
    for (String topic : Applications.TOPICS) {
      String policy = topic.equals(Applications.STOCK) ? "compact" : "delete";
      cluster.succeed(
          "topic create %s -p 2 -c cleanup.policy=%s".formatted(topic, policy),
          Stream.of(settings).flatMap(it -> Stream.of("-c", it)).toArray(String[]::new));
    }
    cluster.succeed("config set group " + Applications.QUEUE + " share.auto.offset.reset=earliest");
    // The last protocol is not the classic one, whose restarted member would wait for 10 s.
    applications = new Applications(ledger, cluster::clients, List::getLast, System.out::println);
    applications.start();
  }

  /// Returns while all applications work without pauses.
  void saturate() {
    applications.saturate();
  }

  /// Stops the applications. After [#check], new ones continue from the committed offsets.
  void abort() {
    applications.abort();
  }

  /// The cluster must have kept all its promises, and the applications must continue. It leaves the
  /// producers resting.
  void check() {
    // A lost record may never be delivered, so the comparison precedes the wait for the consumers.
    for (String topic : Applications.NOT_COMPACTED) {
      checkAcknowledged(topic);
    }
    applications.start();
    applications.rest();
    Applications.TOPICS.forEach(it -> awaitNoOpenTransaction(cluster.clients(), it));
    compare(cluster.clients());
  }

  /// Reads uncommitted records too, because an open transaction may precede the last records.
  private void checkAcknowledged(String topic) {
    List<Ledger.Entry> required = ledger.required(topic);
    var stored = cluster.clients().readAll(topic).stream().map(Ledger.Entry::of);
    var found = stored.collect(toSet());
    assertThat(required.stream().filter(it -> !found.contains(it)))
        .as("the lost ones among %s acknowledged records of %s", required.size(), topic)
        .isEmpty();
  }

  /// Compares all topics of this cluster or its mirror with the ledger.
  void compare(Clients clients) {
    for (String topic : Applications.TOPICS) {
      var read = clients.readAll(topic, "isolation.level", "read_committed");
      ledger.compare(
          topic, read.stream().map(Ledger.Entry::of).toList(), topic.equals(Applications.STOCK));
    }
    assertThat(ledger.takeViolations()).isEmpty();
  }

  /// Waits until `read_committed` consumers can read the whole topic.
  static void awaitNoOpenTransaction(Clients clients, String topic) {
    Await.untilAsserted(
        "no transaction is open in " + topic,
        () ->
            assertThat(endOffsets(clients, topic, "read_committed"))
                .isEqualTo(endOffsets(clients, topic, "read_uncommitted")));
  }

  static Map<TopicPartition, Long> endOffsets(Clients clients, String topic, String isolation) {
    try (var consumer = clients.consumer("isolation.level", isolation)) {
      return consumer.endOffsets(
          consumer.partitionsFor(topic).stream()
              .map(it -> new TopicPartition(topic, it.partition()))
              .toList());
    }
  }

  @Override
  public void close() {
    applications.abort();
  }
}
