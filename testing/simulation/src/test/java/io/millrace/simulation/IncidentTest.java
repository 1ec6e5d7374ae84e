package io.millrace.simulation;

import static io.millrace.simulation.SharedLoader.RUNS;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.simulation.scenario.FaultKind;
import io.millrace.simulation.scenario.Words;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class IncidentTest {
  static List<FaultKind> explored() {
    return FaultKind.exploredIncidents();
  }

  @ParameterizedTest
  @MethodSource("explored")
  void noRecordIsLost(FaultKind kind) {
    check(4, kind, "workloads=idempotent,reader");
  }

  @ParameterizedTest
  @CsvSource({"7, page-cache", "34, page-cache", "24, fsync"})
  void aMissingFirstSegmentIsCopiedFromAReplica(long seed, String durability) {
    check(seed, FaultKind.MISSING_FILE, "workloads=idempotent,reader durability=" + durability);
  }

  @ParameterizedTest
  @CsvSource({"RESTORE_METADATA, 1", "RESTORE_METADATA, 3", "RESTORE_CLUSTER, 3", "LOST_QUORUM, 3"})
  void aRestoredClusterKeepsEveryRecordThatStillHasACopy(FaultKind kind, int nodes) {
    check(1, kind, "workloads=none nodes=" + nodes);
  }

  @Test
  void anImpairedReplicaTakesOverFromTheOnlyOtherOne() {
    check(1, FaultKind.SECOND_FAILURE, "workloads=none");
  }

  @ParameterizedTest
  @CsvSource({
    "1, 5, 'upgrade', 'idempotent,reader'",
    "2, 5, 'dead-directory,pause,restart', 'idempotent,reader'",
    "3, 8, 'kill', 'idempotent,reader'"
  })
  void lostReplicasAreReplacedInBoundedTime(long seed, int nodes, String faults, String workloads) {
    RunResult result =
        RUNS.run(
            seed,
            "seconds=12 nodes=%d faults=lost-broker,%s workloads=%s"
                .formatted(nodes, faults, workloads));
    assertThat(result.failure()).as(() -> String.join("\n", result.story())).isEmpty();
    assertThat(result.faults()).containsKey(FaultKind.LOST_BROKER.name());
  }

  @Test
  void aReturningBrokerKeepsRecordsThatItsLeaderHasLost() {
    check(1, FaultKind.LAST_COPY, "nodes=5 seconds=4 workloads=none");
  }

  @Test
  void lostTieredReplicasAreReplacedBesideAnOperatorsReassignments() {
    check(4, FaultKind.LOST_BROKER, "nodes=5 workloads=tiered,operator");
  }

  @ParameterizedTest
  @CsvSource({"1", "3"})
  void transactionsCompleteAndNoFileLeaksAfterAFullDisk(long seed) {
    check(seed, FaultKind.FULL_TRANSACTION_LOG, "workloads=transactions");
  }

  @Test
  void noTransactionHangsOnASingleNodeThatCachesAllTopics() {
    check(2, FaultKind.CACHED_BLACKOUT, "nodes=1 durability=page-cache workloads=transactions");
  }

  private static void check(long seed, FaultKind kind, String options) {
    RunResult result = RUNS.run(seed, "seconds=10 faults=" + Words.of(kind) + " " + options);
    assertThat(result.failure()).as(() -> String.join("\n", result.story())).isEmpty();
    assertThat(result.faults()).containsKey(kind.name());
  }
}
