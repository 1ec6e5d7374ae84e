package io.millrace.admin.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.admin.credential.CertificateStatus;
import io.millrace.admin.report.ShareLimitUsage;
import io.millrace.admin.report.UnsyncedBrokers;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.admin.ReplicaInfo;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What three brokers show, and whether everybody can write and read then.
class DiagnosisTest {
  private static final long TIB = 1L << 40;
  private static final long NOW_MS = 1_000_000_000;

  private final List<TopicPartitionInfo> partitions = new ArrayList<>();
  private final Map<Integer, Map<String, LogDirDescription>> directories = new HashMap<>();
  private final List<Integer> fenced = new ArrayList<>();
  private String topic = "orders";
  private String host = "host";
  private final Map<String, Observation<FeatureCheck.Result>> features = new HashMap<>();
  private Observation<StoredRecords> stored = reportsFrom(1, 2, 3);
  private long clockOffsetMs;
  private long voterLastFetchMs = NOW_MS - 100;

  DiagnosisTest() {
    for (int broker = 1; broker <= 3; broker++) {
      disk(broker, TIB / 2, null);
    }
  }

  @Test
  void aWholeClusterHasNoProblems() {
    partition(1, 1, 2, 3);

    Diagnosis diagnosis = judge();

    assertThat(diagnosis.whole()).isTrue();
    assertThat(diagnosis.lines())
        .containsExactly("healthy: all 1 partitions can be written and read");
  }

  @Test
  void anIpv6AddressHasBrackets() {
    host = "fd00::";
    fenced.add(3);
    partition(1, 1, 2);

    assertThat(judge().lines()).anyMatch(line -> line.contains("broker 3 ([fd00::3]:9092)"));
  }

  @Test
  void oneBrokerAwayIsAWarningWithTheTime() {
    fenced.add(3);
    directories.remove(3);
    voterLastFetchMs = NOW_MS - 300_000;
    partition(1, 1, 2);

    Diagnosis diagnosis = judge();

    assertThat(diagnosis.healthy()).isTrue();
    assertThat(diagnosis.whole()).isFalse();
    assertThat(kinds(diagnosis)).containsExactly("broker_away", "voter_silent", "under_replicated");
    assertThat(diagnosis.lines())
        .anyMatch(line -> line.contains("broker 3 (host3:9092) is away for 5 min"));
  }

  @Test
  void aSilentBrokersAddressIsSuspectedOnlyWhileTheControllerHearsIt() {
    directories.remove(3);
    partition(1, 1, 2, 3);
    assertThat(judge().problems().getFirst().remedy()).contains("advertised.listeners");

    voterLastFetchMs = NOW_MS - 7_000;
    assertThat(judge().problems().getFirst().remedy()).contains("no heartbeats");
  }

  @Test
  void fewerInSyncThanTheMinimumRefuseWrites() {
    partition(1, 1);

    Diagnosis diagnosis = judge();

    assertThat(diagnosis.healthy()).isFalse();
    assertThat(diagnosis.unwritable()).containsExactly(new TopicPartition("orders", 0));
    assertThat(diagnosis.unreadable()).isEmpty();
    assertThat(kinds(diagnosis)).containsExactly("below_min_isr");
  }

  @Test
  void withoutALeaderTheBrokerToStartIsNamed() {
    fenced.add(2);
    directories.remove(2);
    partition(0);

    Diagnosis diagnosis = judge();

    assertThat(diagnosis.unreadable()).hasSize(1);
    assertThat(diagnosis.lines()).anyMatch(line -> line.contains("start broker 2 (host2:9092)"));
  }

  @Test
  void withoutAControllerOnlyReplicasThatAnswerCount() {
    directories.remove(2);
    directories.remove(3);
    partition(1, 1, 2, 3);
    partition(2, 1, 2, 3);

    Diagnosis diagnosis = judge(new QuorumStatus.NoLeader());

    assertThat(diagnosis.unwritable()).hasSize(2);
    assertThat(diagnosis.unreadable()).containsExactly(new TopicPartition("orders", 1));
    assertThat(kinds(diagnosis)).contains("no_controller", "leader_silent", "below_min_isr");
  }

  @Test
  void aFullDiskRefusesWritesToWhatItsBrokerLeads() {
    partition(1, 1, 2, 3);
    partition(2, 1, 2, 3);
    disk(2, 4096, null);
    disk(3, TIB / 100, null);

    Diagnosis diagnosis = judge();

    assertThat(diagnosis.unwritable()).containsExactly(new TopicPartition("orders", 1));
    assertThat(kinds(diagnosis)).containsExactly("disk_full", "disk_scarce");
  }

  @Test
  void aFailedDiskAndAWrongClockAreTold() {
    partition(1, 1, 2, 3);
    disk(3, TIB, new KafkaStorageException("input/output error"));
    clockOffsetMs = -90_000;

    assertThat(judge().lines())
        .anyMatch(line -> line.contains("/data3 on broker 3 has failed: input/output error"))
        .anyMatch(line -> line.contains("controller 1 is 90 s behind this machine's"));
  }

  @Test
  void anUnknownQuorumIsNotAMissingControllerButStopsARollingRestart() {
    partition(1, 1, 2, 3);

    Diagnosis diagnosis = judge(new QuorumStatus.Unknown("timed out"));

    assertThat(kinds(diagnosis)).containsExactly("controller_unknown");
    assertThat(diagnosis.whole()).isFalse();
    assertThat(diagnosis.lines()).contains("skipped  quorum: timed out");
  }

  @Test
  void aClientsTimeOutIsUnhealthyButDoesNotClaimThatTheQuorumIsLost() {
    partition(1, 1, 2, 3);

    Diagnosis diagnosis = judge(new QuorumStatus.TimedOut());

    assertThat(diagnosis.healthy()).isFalse();
    assertThat(kinds(diagnosis)).containsExactly("no_controller");
    assertThat(String.join("\n", diagnosis.lines()))
        .contains("no controller responded in time", "skipped  quorum")
        .doesNotContain("no controller is active");
  }

  @Test
  void aCheckWithAWarningAlsoListsASilentBroker() {
    var warning = Problem.of(ProblemKind.SHARE_LIMIT_REACHED, "at the limit", "");
    var check =
        new FeatureCheck<>(
            "limits", ShareLimitUsage.OPERATION, new NoParameters(), _ -> List.of(warning));
    var unavailable = new TreeMap<>(Map.of(2, "timed out", 3, ClusterReport.FENCED));
    features.put(
        check.name(),
        Observation.of(check.evaluate(new ClusterReport<>(new TreeMap<>(), unavailable))));

    assertThat(judge().problems()).containsExactly(warning);
    assertThat(judge().skipped())
        .containsExactly(new Diagnosis.Skipped("limits", "broker 2: timed out"));
    assertThat(judge().strictlyHealthy()).isFalse();
  }

  @Test
  void onlyAnEarlierReleaseExcusesASkippedCheckOfCertificates() {
    features.put(CertificateHealth.NAME, certificatesWithout(ClusterReport.UNSUPPORTED));
    assertThat(judge().strictlyHealthy()).isTrue();
    features.put(CertificateHealth.NAME, Observation.unknown(Observations.UNSUPPORTED));
    assertThat(judge().strictlyHealthy()).isTrue();

    features.put(CertificateHealth.NAME, certificatesWithout("timed out"));
    assertThat(judge().strictlyHealthy()).isFalse();
    features.put(CertificateHealth.NAME, Observation.unknown("the request timed out"));
    assertThat(judge().strictlyHealthy()).isFalse();
  }

  @Test
  void aBrokerThatDoesNotSyncIsAWarningThatStopsNoUpgrade() {
    var found = new UnsyncedBrokers(List.of(2), List.of(), List.of(1));
    features.put(UnsyncedHealth.NAME, Observation.of(UnsyncedHealth.check().evaluate(found)));
    assertThat(judge().problems()).singleElement().matches(it -> it.brokers().equals(List.of(2)));
    assertThat(judge().strictlyHealthy()).isTrue();

    var refusal = new ResourceNotFoundException("Unknown operation");
    features.put(UnsyncedHealth.NAME, Observations.await(CompletableFuture.failedFuture(refusal)));
    assertThat(kinds(judge())).containsExactly("replicas_unsynced");
    assertThat(judge().strictlyHealthy()).isTrue();

    features.put(UnsyncedHealth.NAME, Observation.unknown("the request timed out"));
    assertThat(judge().strictlyHealthy()).isFalse();
  }

  @Test
  void writeCachingIsAWarningOnlyIfTheBrokersDefaultsDiffer() {
    var some = new UnsyncedBrokers(List.of(), List.of(2), List.of(1, 3));
    features.put(UnsyncedHealth.NAME, Observation.of(UnsyncedHealth.check().evaluate(some)));
    assertThat(judge().problems()).singleElement().matches(it -> it.brokers().equals(List.of(2)));

    var all = new UnsyncedBrokers(List.of(), List.of(1, 2, 3), List.of());
    features.put(UnsyncedHealth.NAME, Observation.of(UnsyncedHealth.check().evaluate(all)));
    assertThat(judge().problems()).isEmpty();
  }

  private static Observation<FeatureCheck.Result> certificatesWithout(String reason) {
    var check =
        new FeatureCheck<>(
            CertificateHealth.NAME,
            CertificateStatus.OPERATION,
            new NoParameters(),
            _ -> List.of());
    return Observation.of(
        check.evaluate(new ClusterReport<>(new TreeMap<>(), new TreeMap<>(Map.of(2, reason)))));
  }

  @Test
  void checksWithoutInputAreListedAsSkipped() {
    stored = Observation.unknown("not supported");
    assertThat(judge().lines()).contains("skipped  storage: not supported");
    assertThat(judge().verdict()).startsWith("healthy: ").endsWith("; some checks were skipped");
    assertThat(HealthReport.of(judge()).strictlyHealthy()).isFalse();
    assertThat(judge().strictVerdict()).isEqualTo("NOT healthy: some checks were skipped");

    stored = reportsFrom(1, 3);
    directories.put(3, Map.of());
    topic = "settings-hidden";
    partition(1, 1);
    assertThat(judge().skipped())
        .extracting(Diagnosis.Skipped::check)
        .containsExactly("min_isr", "disks", "storage");
    assertThat(judge().skipped().getLast().reason()).startsWith("broker 2 ");
  }

  @ParameterizedTest
  @ValueSource(strings = {"__consumer_offsets", "__transaction_state", "__remote_log_metadata"})
  void anInternalTopicNeedsAsManyReplicasAsTheBrokersAllow(String internal) {
    partitions.add(new TopicPartitionInfo(0, node(1), List.of(node(1)), List.of(node(1))));
    topic = "__orders";
    assertThat(judge().problems()).isEmpty();

    topic = internal;
    assertThat(kinds(judge())).containsExactly("internal_topic_replicas");
    assertThat(judge().problems().getLast().remedy())
        .contains(internal + " --replication-factor 3");

    fenced.add(3);
    assertThat(judge().problems().getLast().remedy()).endsWith("--replication-factor 2 --execute");

    fenced.add(2);
    assertThat(kinds(judge())).doesNotContain("internal_topic_replicas");
  }

  private Diagnosis judge() {
    var quorum =
        new QuorumView(
            1,
            7,
            NOW_MS,
            clockOffsetMs,
            List.of(
                new QuorumView.Member(1, 0, NOW_MS, NOW_MS, Uuid.ONE_UUID),
                new QuorumView.Member(2, 0, NOW_MS - 100, NOW_MS - 100, Uuid.ONE_UUID),
                new QuorumView.Member(3, 0, voterLastFetchMs, voterLastFetchMs, Uuid.ONE_UUID)),
            List.of());
    return judge(new QuorumStatus.Active(quorum));
  }

  private Diagnosis judge(QuorumStatus quorum) {
    return Diagnosis.of(
        new HealthSnapshot(
            cluster(),
            quorum,
            Map.of("orders", 2),
            Map.of(),
            Map.of(),
            false,
            stored,
            Observation.of(List.of()),
            features));
  }

  private static Observation<StoredRecords> reportsFrom(int... brokers) {
    var reports = new StoredRecords(new HashMap<>(), new HashMap<>(), new HashMap<>());
    for (int broker : brokers) {
      reports.tiered().put(broker, List.of());
      reports.corrupt().put(broker, List.of());
      reports.missing().put(broker, List.of());
    }
    return Observation.of(reports);
  }

  private static List<String> kinds(Diagnosis diagnosis) {
    return diagnosis.problems().stream().map(problem -> problem.kind().id()).toList();
  }

  private ClusterFacts cluster() {
    var brokers = new TreeMap<Integer, Node>();
    for (int id = 1; id <= 3; id++) {
      brokers.put(id, node(id));
    }
    var topics = new TreeMap<String, TopicDescription>();
    topics.put(topic, new TopicDescription(topic, false, partitions));
    return new Seen(brokers, directories, topics);
  }

  private Node node(int id) {
    return new Node(id, host + id, 9092, null, fenced.contains(id));
  }

  /// The next partition of `orders`, with replicas on all three brokers.
  private void partition(int leader, Integer... inSync) {
    partitions.add(
        new TopicPartitionInfo(
            partitions.size(),
            leader == 0 ? null : node(leader),
            List.of(node(1), node(2), node(3)),
            Arrays.stream(inSync).map(this::node).toList()));
  }

  private void disk(int broker, long usable, @Nullable KafkaStorageException error) {
    Map<TopicPartition, ReplicaInfo> replicas =
        Map.of(
            new TopicPartition("orders", 0), new ReplicaInfo(100, 0, false),
            new TopicPartition("orders", 1), new ReplicaInfo(100, 0, false));
    directories.put(
        broker, Map.of("/data" + broker, new LogDirDescription(error, replicas, TIB, usable)));
  }

  private record Seen(
      SortedMap<Integer, Node> brokers,
      Map<Integer, Map<String, LogDirDescription>> directories,
      SortedMap<String, TopicDescription> topics)
      implements ClusterFacts {}
}
