package io.millrace.acceptance.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Exclusive;
import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.Software;
import io.millrace.acceptance.harness.Suite;
import io.millrace.acceptance.harness.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// All sequences share one cluster of each kind. With `-Dacceptance.broker=kafka`, both are Kafka,
/// which shows that the responses do not depend on timing.
@Exclusive
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RequestDifferentialTest {
  private static final int STEPS = 400;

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

  @AutoClose private Cluster kafka;
  @AutoClose private Cluster judged;
  @AutoClose private TestCluster kafkaNodes;
  @AutoClose private TestCluster judgedNodes;

  @BeforeAll
  void startClusters() throws IOException {
    kafkaNodes = start(Software.KAFKA);
    judgedNodes = start(Suite.judged() == Suite.Judged.KAFKA ? Software.KAFKA : Software.MILLRACE);
    kafka = new Cluster(addresses(kafkaNodes));
    judged = new Cluster(addresses(judgedNodes));
  }

  @Test
  void respondsLikeKafka() {
    Sequence.run(kafka, judged, 1, STEPS);
  }

  @Test
  void aSecondFixedSeedFindsNoDifference() {
    Sequence.run(kafka, judged, 4, STEPS);
  }

  @Test
  void freshSeedsFindNoDifference() {
    Random seeds = Suite.random("request sequences");
    for (int i = 0; i < Integer.getInteger("differential.seeds", 15); i++) {
      Sequence.run(kafka, judged, seeds.nextLong(), STEPS);
    }
  }

  @Test
  void everyKnownDifferenceIsDocumented() throws IOException {
    String page = Files.readString(Suite.basedir().resolve("../../docs/differences.md"));
    for (KnownDifference difference : KnownDifference.values()) {
      assertThat(page).as("docs/differences.md").contains("\n| " + difference.row + " |");
    }
  }

  /// Two brokers, of which the first is also the controller. It does not wait for them.
  private static TestCluster start(Software software) {
    var cluster = TestCluster.combined(1, "PLAINTEXT", "CONTROLLER");
    cluster.add(2).with("process.roles", "broker").listeners("PLAINTEXT");
    return cluster.staticQuorum("CONTROLLER").with(COMMON + PATIENT).start(software);
  }

  private static List<String> addresses(TestCluster cluster) {
    return cluster.nodes().stream().map(NodeProcess::bootstrap).toList();
  }
}
