package io.millrace.simulation;

import static io.millrace.simulation.SharedLoader.RUNS;
import static io.millrace.simulation.SharedLoader.passed;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.simulation.explore.Explorer;
import io.millrace.simulation.explore.FailureFile;
import io.millrace.simulation.explore.Limits;
import io.millrace.simulation.explore.ScenarioMatrix;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What a cluster promises, kept through faults, on fixed seeds. Fresh ones are for `millrace sim`
/// and the profile `sim-long`. A run that holds too little fails, too.
class ClusterSimulationTest {

  private static final int SEEDS_OF_MATRIX = 2;

  @ParameterizedTest
  @CsvSource({"1, page-cache", "2, page-cache", "1, fsync", "2, fsync"})
  void oneNodeKeepsItsPromises(long seed, String durability) throws Exception {
    passed(seed, "nodes=1 durability=" + durability);
  }

  /// 3 is what found coordinators that never heard of a commit again, since they came up while too
  /// few replicas were in sync.
  @ParameterizedTest
  @CsvSource({"1, page-cache", "3, page-cache", "2, fsync"})
  void threeNodesKeepTheirPromises(long seed, String durability) throws Exception {
    passed(seed, "nodes=3 durability=" + durability);
  }

  @Test
  void aClusterWithMoreBrokersThanVotersKeepsItsGuarantees() throws Exception {
    passed(1, "nodes=12 seconds=15");
  }

  /// The frozen leader reads one outdated metadata update before a producer's next batch.
  @Test
  void aDeposedLeaderReportsNoSequenceGapWhenItResumes() throws Exception {
    passed(
        56486,
        "nodes=3 regions=3 durability=fsync seconds=10 workloads=idempotent,reader"
            + " faults=kill,power,pause,cut,reset,cut-pair");
  }

  /// Half a second each way, and a tenth of a core: that costs speed and nothing else.
  @Test
  void whoIsSlowIsNotTakenForDead() throws Exception {
    passed(1, "nodes=3 seconds=60 faults=slow-link,slow-process workloads=idempotent,reader");
  }

  /// A node comes back with an empty disk and a new directory id.
  @Test
  void aLostDiskIsMadeGood() throws Exception {
    passed(3003, "nodes=3 durability=fsync faults=kill,disk-loss");
  }

  /// What is deleted for good stays so, whoever dies.
  @Test
  void deletedRecordsStayDeleted() throws Exception {
    passed(
        1,
        "nodes=3 seconds=20 workloads=idempotent,reader,classic-group,delete-records"
            + " faults=kill,cut,blackout");
  }

  /// 84000500 cut a node off that had lost its power while it led a partition of
  /// `__consumer_offsets`: by its old metadata it led on, and members whose sessions had ended made
  /// it write other records in an epoch that its followers had already.
  @Test
  void aCoordinatorWritesNothingBeforeItsNodeIsRegistered() throws Exception {
    passed(
        84000500,
        "nodes=3 durability=page-cache faults=usual"
            + " workloads=at-least-once,unsafe,classic-group,consumer-group,admin,delete-records"
            + " without=1,2,4,8,9,10,11,12,13,14,15,16,17,18,19");
  }

  /// 20010083 killed a node with a new disk as soon as it had written down who leads: Kafka's raft
  /// client failed at the leader's first answer to it.
  @Test
  void aNodeThatKnowsItsLeaderByNameOnlyFindsIt() throws Exception {
    passed(
        20010083,
        "nodes=3 durability=page-cache faults=usual workloads=none"
            + " without=0,1,2,3,4,5,6,7,10,11,13,15,16,17,18,19,20,21");
  }

  /// A voter is taken out and added again, while others die.
  @Test
  void theQuorumLosesAndGainsVoters() throws Exception {
    passed(4, "nodes=3 seconds=20 faults=voter,kill workloads=idempotent,reader");
  }

  /// All nodes in turn, under load, with other settings.
  @Test
  void aRollingUpgradeLosesNothing() throws Exception {
    passed(2, "nodes=3 seconds=20 faults=upgrade");
  }

  /// New brokers join, get replicas, and leave for good, while others die.
  @Test
  void brokersJoinAndLeave() throws Exception {
    passed(1, "nodes=3 seconds=20 faults=membership,kill");
  }

  /// A broker that is to leave stays until its replicas are elsewhere, although the nodes that come
  /// back from a blackout show metadata of a time when it had none yet. 4 is one of three in twelve
  /// that found this.
  @Test
  void aBrokerLeavesAfterItsReplicasOnly() throws Exception {
    passed(4, "nodes=3 durability=page-cache seconds=20 faults=membership,blackout workloads=none");
  }

  /// One log directory of two dies, its node goes on with the other, and gets it back, or an empty
  /// one. A node that stops instead fails the run.
  @Test
  void aLogDirectoryDiesAlone() throws Exception {
    passed(1, "nodes=3 seconds=20 faults=dead-directory,kill workloads=idempotent,reader");
  }

  /// Disks that cannot be read, and bits that flip in what can be made anew from the batches.
  @Test
  void whatLiesBesideTheBatchesIsMadeAnew() throws Exception {
    passed(1, "nodes=3 seconds=20 faults=read-error,index-flip workloads=idempotent,reader");
  }

  /// The store has faults of its own.
  @Test
  void tieredTopicsKeepTheirRecords() throws Exception {
    passed(2, "nodes=3 seconds=12 workloads=tiered,delete-records");
  }

  @Test
  void aLostCatalogIsRebuiltFromTheStore() throws Exception {
    passed(
        1, "nodes=3 seconds=12 workloads=tiered,delete-records faults=lost-catalog,kill,restart");
  }

  @Test
  void allWorkloadsSurviveAllOrdinaryFaults() throws Exception {
    passed(2065, "nodes=3 durability=page-cache seconds=20 faults=all workloads=all");
  }

  @Test
  void groupsAndReadersDoNotNoticeAMaliciousClient() throws Exception {
    passed(
        1,
        "nodes=3 seconds=10 faults=none workloads=idempotent,reader,classic-group,consumer-group,hostile");
  }

  @Test
  void littleBandwidthLosesNothing() throws Exception {
    passed(1, "nodes=3 seconds=20 faults=bandwidth");
  }

  /// Drawn from the whole matrix: the same few in each run, which fails for a change alone. The
  /// profile `sim-long` tries virtual days of fresh ones, saves what fails and goes on.
  @Test
  void holdsOverTheWholeMatrix() throws Exception {
    String days = System.getProperty("simulation.virtual.days");
    int threads = days == null ? 1 : Runtime.getRuntime().availableProcessors();
    Limits limits =
        days == null
            ? Limits.NONE.withSeeds(SEEDS_OF_MATRIX)
            : Limits.NONE.withVirtualDays(Double.parseDouble(days));
    Explorer explorer =
        new Explorer(
            days == null ? ScenarioMatrix.WHOLE : new ScenarioMatrix(""),
            () -> days == null ? RUNS : new RunLoader());
    List<String> failures = new CopyOnWriteArrayList<>();
    long first = days == null ? 1 : System.currentTimeMillis() * 1_000;
    System.out.println("simulation seeds from " + first);
    explorer.explore(
        first,
        limits,
        threads,
        (failed, runner) -> {
          FailureFile file =
              FailureFile.write(
                  Path.of("target", "simulation-failures"), failed, runner.explain(failed, null));
          failures.add(failed.failure() + "; " + file);
        });
    explorer.totals().coverage().forEach(System.out::println);
    System.out.println(explorer.totals());
    assertThat(failures).isEmpty();
  }
}
