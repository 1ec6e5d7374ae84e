package io.millrace.acceptance.differential;

import io.millrace.acceptance.harness.TestCluster;
import io.millrace.acceptance.rolling.Software;
import java.util.List;

/// The processes of a [Cluster]: two brokers, of which the first is also the controller.
final class Nodes implements AutoCloseable {

  /// Retention, producer expiration and compaction are off, because the clusters would run them at
  /// different steps. [Compaction] turns the latter on. The other settings shorten waits.
  private static final String COMMON =
      """
      log.retention.ms=-1
      producer.id.expiration.check.interval.ms=2000000000
      log.retention.check.interval.ms=2000000000
      log.initial.task.delay.ms=2000000000
      log.cleaner.min.cleanable.ratio=1
      log.cleaner.backoff.ms=50
      log.cleaner.dedupe.buffer.size=2000000
      controller.quorum.append.linger.ms=0
      replica.fetch.wait.max.ms=50
      replica.fetch.backoff.ms=20
      offsets.topic.num.partitions=2
      offsets.topic.replication.factor=1
      transaction.state.log.num.partitions=2
      transaction.state.log.replication.factor=1
      transaction.state.log.min.isr=1
      """;

  /// On a busy machine, a fenced broker or a slow disk must not change leaders in one cluster only.
  private static final String PATIENT =
      """
      broker.session.timeout.ms=120000
      broker.heartbeat.interval.ms=500
      auto.leader.rebalance.enable=false
      """;

  private final TestCluster cluster = TestCluster.combined(1, "PLAINTEXT", "CONTROLLER");

  /// Starts the processes, and does not wait for them.
  Nodes(Software software) {
    cluster.add(2).with("process.roles", "broker").listeners("PLAINTEXT");
    cluster.staticQuorum("CONTROLLER").with(COMMON + PATIENT);
    cluster.nodes().forEach(node -> node.start(software.node(node.writeProperties())));
  }

  List<String> addresses() {
    return Cluster.BROKERS.stream().map(id -> cluster.node(id).address("PLAINTEXT")).toList();
  }

  @Override
  public void close() {
    cluster.close();
  }
}
