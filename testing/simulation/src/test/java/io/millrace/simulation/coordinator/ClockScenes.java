package io.millrace.simulation.coordinator;

import static io.millrace.simulation.coordinator.CoordinatorCluster.DATA;
import static io.millrace.simulation.coordinator.CoordinatorCluster.OFFSETS;
import static io.millrace.simulation.coordinator.CoordinatorCluster.TRANSACTIONS;
import static io.millrace.simulation.coordinator.CoordinatorCluster.replica;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.health.ProblemKind;
import io.millrace.simulation.cluster.SimulatedNode;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/// Nodes with a wrong wall clock.
public final class ClockScenes {
  private static final long YEAR_MS = 365L * 86_400_000;
  private static final long TWO_DAYS_MS = 2 * 86_400_000;

  /// Expiry runs long before the next comparison of clocks.
  private static final Map<String, String> FREQUENT_EXPIRY =
      Map.of(
          "log.retention.check.interval.ms",
          "200",
          "offsets.retention.check.interval.ms",
          "200",
          "producer.id.expiration.check.interval.ms",
          "200",
          "transaction.remove.expired.transaction.cleanup.interval.ms",
          "200");

  private ClockScenes() {}

  private static CoordinatorCluster filled(int nodes, Map<String, String> settings) {
    var cluster = new CoordinatorCluster(nodes, settings);
    write(cluster);
    return cluster;
  }

  private static void write(CoordinatorCluster cluster) {
    cluster.commit("idle", 1);
    cluster.call(cluster.leader(TRANSACTIONS), cluster.beginTransaction("id"));
    cluster.pass(1);
  }

  private static int producers(CoordinatorCluster cluster) {
    int[] count = new int[1];
    replica(cluster.leader(DATA), DATA)
        .query(-1, (log, _) -> count[0] = log.producers().activeProducers().size());
    return count[0];
  }

  private static void assertNothingExpired(CoordinatorCluster cluster) {
    assertThat(cluster.nodes()).allMatch(node -> replica(node, DATA).logStartOffset() == 0);
    assertThat(cluster.committed("idle")).isEqualTo("1");
    assertThat(cluster.transactionState("id")).isEqualTo("CompleteCommit");
    assertThat(producers(cluster)).isOne();
  }

  private static void assertReported(CoordinatorCluster cluster, SimulatedNode node, String text) {
    assertThat(cluster.problems(ProblemKind.CLOCK))
        .singleElement()
        .satisfies(problem -> {
          assertThat(problem.brokers()).containsExactly(node.id());
          assertThat(problem.text()).contains(text, "expires and compacts nothing");
        });
  }

  /// Each node in turn, which covers the active controller, the leader and both coordinators.
  public static void aJumpOfAnyNodeExpiresNothing() {
    var cluster = filled(3, FREQUENT_EXPIRY);
    for (long jumpMs : new long[] {YEAR_MS, -YEAR_MS}) {
      for (SimulatedNode node : cluster.nodes()) {
        node.machine().jumpClock(jumpMs);
        cluster.pass(12);
        assertNothingExpired(cluster);
        assertReported(cluster, node, jumpMs > 0 ? "ahead" : "behind");
        write(cluster);
        node.machine().jumpClock(-jumpMs);
        cluster.pass(3);
        assertNothingExpired(cluster);
        assertThat(cluster.problems(ProblemKind.CLOCK)).isEmpty();
      }
    }
  }

  public static void aNodeThatStartsAheadExpiresNothingWithDefaultIntervals() {
    leadWithWrongClock(filled(3, Map.of()), YEAR_MS, 620);
  }

  public static void aNodeThatStartsBehindWritesTheTimeOfTheOthers() {
    leadWithWrongClock(filled(3, FREQUENT_EXPIRY), -YEAR_MS, 5);
  }

  private static void leadWithWrongClock(CoordinatorCluster cluster, long jumpMs, int seconds) {
    SimulatedNode wrong = cluster.leader(OFFSETS);
    cluster.stop(wrong);
    wrong.machine().jumpClock(jumpMs);
    cluster.start(wrong);
    cluster.others(wrong).forEach(cluster::stop);
    cluster.others(wrong).forEach(cluster::start);
    assertThat(List.of(DATA, OFFSETS, TRANSACTIONS)).map(cluster::leader).containsOnly(wrong);
    cluster.pass(seconds);
    assertNothingExpired(cluster);
    assertReported(cluster, wrong, "node " + wrong.id());

    write(cluster);
    cluster.restart(wrong);
    assertNothingExpired(cluster);
  }

  public static void aSingleNodeExpiresNothingAfterAJump() {
    var cluster = filled(1, FREQUENT_EXPIRY);
    SimulatedNode node = cluster.nodes().getFirst();
    node.machine().jumpClock(YEAR_MS);
    cluster.pass(120);
    assertNothingExpired(cluster);
    assertReported(cluster, node, "jumped forward");
    node.machine().jumpClock(-YEAR_MS);
    cluster.pass(3);
    assertNothingExpired(cluster);
    assertThat(cluster.problems(ProblemKind.CLOCK)).isEmpty();
    write(cluster);
  }

  public static void retentionContinuesWhileMostVotersAreDown() {
    var cluster = filled(3, Map.of("log.retention.ms", "120000"));
    SimulatedNode leader = cluster.leader(DATA);
    cluster.others(leader).forEach(SimulatedNode::kill);
    cluster.pass(340);
    assertThat(replica(leader, DATA).logStartOffset()).isPositive();
  }

  public static void aCommitAfterALongSuspendIsNotOld() {
    var cluster = filled(1, FREQUENT_EXPIRY);
    SimulatedNode node = cluster.nodes().getFirst();
    node.machine().jumpClock(YEAR_MS);
    cluster.commit("recent", 2);
    cluster.restart(node);
    assertThat(cluster.committed("idle")).isEqualTo("1");
    node.machine().jumpClock(TWO_DAYS_MS);
    cluster.restart(node);
    assertThat(cluster.committed("idle")).isEqualTo("none");
    assertThat(cluster.committed("recent")).isEqualTo("2");
  }

  public static void aCommitAfterASuspendOfAllNodesWaitsForTheirComparison() {
    var cluster = filled(3, FREQUENT_EXPIRY);
    cluster.nodes().forEach(node -> node.machine().jumpClock(YEAR_MS));
    assertThat(cluster.tryCommit("recent", 2)).isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS);
    cluster.pass(2);
    cluster.commit("recent", 2);
    cluster.pass(8);
    skipTwoDays(cluster);
    assertThat(cluster.committed("idle")).isEqualTo("none");
    assertThat(cluster.committed("recent")).isEqualTo("2");
  }

  private static void skipTwoDays(CoordinatorCluster cluster) {
    cluster.nodes().forEach(node -> node.machine().jumpClock(TWO_DAYS_MS));
    cluster.pass(8);
  }

  public static void everythingExpiresWhenAllClocksAgree() {
    var cluster = filled(3, FREQUENT_EXPIRY);
    cluster.nodes().forEach(node -> node.machine().jumpClock(YEAR_MS));
    cluster.pass(8);
    assertThat(cluster.nodes()).allMatch(node -> replica(node, DATA).hosted().log().size() == 0);
    assertThat(cluster.committed("idle")).isEqualTo("1");
    assertThat(cluster.transactionState("id")).isEqualTo("CompleteCommit");

    skipTwoDays(cluster);
    assertThat(cluster.committed("idle")).isEqualTo("none");
    assertThat(cluster.transactionState("id")).isEmpty();
    assertThat(producers(cluster)).isZero();
  }

  public static void aFollowerKeepsTheRecordsOfItsLeaderDespiteItsOwnRetention() {
    var cluster = filled(3, FREQUENT_EXPIRY);
    SimulatedNode follower = cluster.others(cluster.leader(DATA)).getFirst();
    follower.configure(Map.of("log.retention.ms", "1", "log.retention.bytes", "0"));
    cluster.restart(follower);
    assertThat(replica(follower, DATA).hosted().log().config().retentionMs()).isOne();
    assertNothingExpired(cluster);
  }

  public static void retentionFreesTheFullDiskOfAFollower() {
    var cluster =
        filled(
            3,
            Map.of(
                "log.retention.check.interval.ms",
                "200",
                "log.retention.ms",
                "20000",
                "log.roll.ms",
                "5000",
                "metadata.max.idle.interval.ms",
                "0"));
    SimulatedNode follower = cluster.others(cluster.leader(DATA)).getFirst();
    cluster.pass(10);
    cluster.produce(null, MemoryRecords.withRecords(Compression.NONE, cluster.record()));
    cluster.pass(1);
    follower.machine().disk().faults().fill(replica(follower, DATA).hosted().log().dir());
    cluster.produce(null, MemoryRecords.withRecords(Compression.NONE, cluster.record()));
    cluster.pass(12);
    assertThat(replica(follower, DATA).logEndOffset()).isEqualTo(3);
    assertThat(replica(follower, DATA).hosted().log().localStartOffset()).isEqualTo(2);
  }
}
