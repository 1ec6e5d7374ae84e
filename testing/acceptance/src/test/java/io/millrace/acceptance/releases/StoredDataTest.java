package io.millrace.acceptance.releases;

import static io.millrace.acceptance.harness.Clients.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.TestCluster;
import io.millrace.acceptance.migration.Contents;
import io.millrace.acceptance.wire.Connection;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.EndTxnRequest;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Today's build starts on a copy of what each kept commit left behind after a kill, serves all of
/// it, and goes on with it.
@OnlyMillrace
class StoredDataTest {
  @ParameterizedTest
  @MethodSource("io.millrace.acceptance.releases.Release#all")
  void oneNodeServesWhatItHeldAndEndsItsTransactions(Release release) throws IOException {
    try (TestCluster cluster = Stored.oneNode()) {
      Stored.open(cluster, release, "one-node");
      endsTransactions(cluster);
      goesOn(cluster, "codec-zstd", "segments", "compacted", "trimmed");
    }
  }

  @ParameterizedTest
  @MethodSource("io.millrace.acceptance.releases.Release#all")
  void threeNodesServeWhatTheyHeldAndAgree(Release release) throws IOException {
    try (TestCluster cluster = Stored.threeNodes()) {
      Stored.open(cluster, release, "three-nodes");
      Await.until(
          "all replicas are in sync",
          () -> cluster.clients().describe("replicated").partitions(),
          partitions ->
              partitions.stream().map(TopicPartitionInfo::isr).allMatch(isr -> isr.size() == 3));
      endsTransactions(cluster);
      goesOn(cluster, "replicated");
    }
  }

  @ParameterizedTest
  @MethodSource("io.millrace.acceptance.releases.PowerCut#releases")
  void journalStoreUsersAclsAndQuotasOutlastAPowerCut(Release release) throws IOException {
    try (TestCluster cluster = PowerCut.cluster()) {
      Archive.unpack(release.file("store.zip"), List.of(Stored.store(cluster)));
      Stored.open(PowerCut.encrypting(cluster, release), release, PowerCut.NAME);

      try (Clients alice = PowerCut.alice(cluster, release)) {
        assertThat(get(alice.admin().listTopics().names())).containsExactly("plain");
      }
      assertThat(cluster.succeed("quota list --json")).contains("alice", "1234567");
      goesOn(cluster, "synced", "plain", "encrypted");
    }
  }

  @ParameterizedTest
  @MethodSource("io.millrace.acceptance.releases.PowerCut#releases")
  void aNewClusterRestoresTheStore(Release release) throws IOException {
    try (TestCluster cluster = PowerCut.cluster()) {
      Archive.unpack(release.file("store.zip"), List.of(Stored.store(cluster)));
      PowerCut.encrypting(cluster, release).with("log.cleaner.backoff.ms", "3600000").serve();

      cluster.succeed(
          "tier restore --execute",
          "--store",
          Stored.store(cluster).toUri().toString(),
          "--set",
          "tier.encryption.key.file=" + PowerCut.keys(release));

      SortedMap<String, List<String>> restored = Contents.of(cluster.clients());
      SortedMap<String, List<String>> written = release.contents(PowerCut.NAME);
      for (String topic : PowerCut.TIERED) {
        for (String heading : List.of("records " + topic, "committed offsets " + topic)) {
          // The active segment, with two records at most, was only local.
          List<String> all = written.get(heading);
          assertThat(restored.get(heading))
              .as(heading)
              .containsAll(all.subList(0, all.size() - 2))
              .isSubsetOf(all);
        }
      }
    }
  }

  @ParameterizedTest
  @MethodSource("io.millrace.acceptance.releases.RegionalQueue#releases")
  void regionSettingsApplyAndOnlyUnfinishedJobsAreDelivered(Release release) throws IOException {
    // The preferred region is now that of another node.
    try (TestCluster cluster =
        RegionalQueue.cluster("eu", "ap", "us").with("leader.return.delay.ms", "0")) {
      Stored.open(cluster, release, RegionalQueue.NAME);
      RegionalQueue.awaitLeader(cluster, 3);
      cluster.succeed("topic send-back dlq.jobs --execute");

      assertThat(RegionalQueue.queue(cluster).accept(3))
          .containsExactlyInAnyOrder("value 1 of 6#2", "value 4 of 6#2", "value 3 of 6#1");
    }
  }

  @ParameterizedTest
  @MethodSource("io.millrace.acceptance.releases.ThrottledMove#releases")
  void aStoredThrottleAppliesUntilItsReassignmentCompletes(Release release) throws IOException {
    try (TestCluster cluster = Stored.threeNodes()) {
      Archive.unpack(release.file(ThrottledMove.NAME + ".zip"), cluster.logDirs());
      assertThat(Stored.read(cluster.serve(), "moving")).hasSize(ThrottledMove.RECORDS);
      assertThat(cluster.succeed("config describe topic moving")).contains("0:2:1024");

      cluster.succeed("partition move moving:0 --from 1 --to 2 --throttle 1GB --execute");

      Await.until(
          "the throttle is removed",
          () -> cluster.succeed("config describe topic moving"),
          settings -> !settings.contains(ThrottledMove.SETTING));
      assertThat(Stored.read(cluster, "moving"))
          .hasSize(ThrottledMove.RECORDS)
          .allMatch(record -> record.value().equals(ThrottledMove.VALUE));
    }
  }

  /// One is committed as its producer would have done, the other aborted by the producer's
  /// successor.
  private static void endsTransactions(TestCluster cluster) throws IOException {
    Clients clients = cluster.clients();
    TransactionDescription open =
        get(clients.admin().describeTransactions(List.of("to-commit")).description("to-commit"));
    assertThat(open.state()).isEqualTo(TransactionState.ONGOING);
    EndTxnRequest commit =
        new EndTxnRequest.Builder(
                new EndTxnRequestData()
                    .setTransactionalId("to-commit")
                    .setProducerId(open.producerId())
                    .setProducerEpoch((short) open.producerEpoch())
                    .setCommitted(true),
                true)
            .build();
    int coordinator = open.coordinatorId();
    try (Connection connection = new Connection(cluster.node(coordinator).bootstrap())) {
      connection.send(commit, 1);
      assertThat(connection.receive(commit.apiKey(), commit.version(), 1).errorCounts().keySet())
          .containsExactly(Errors.NONE);
    }
    try (Producer<String, String> successor = clients.producer("transactional.id", "to-abort")) {
      successor.initTransactions();
    }
    int all = clients.readAll("open").size();
    Await.until(
        "only the aborted transaction is left out",
        () -> clients.readAll("open", "isolation.level", "read_committed").size(),
        size -> size == all - Writing.IN_A_TRANSACTION);
    Await.untilAsserted(
        "the marker reaches the group coordinator",
        () ->
            assertThat(offsets(clients, "to-commit"))
                .isEqualTo(Map.of(new TopicPartition("open", 0), 2L)));
    assertThat(offsets(clients, "to-abort")).isEmpty();
  }

  private static Map<TopicPartition, Long> offsets(Clients clients, String group) {
    Map<TopicPartition, Long> offsets = new HashMap<>();
    clients
        .committed(group)
        .forEach((partition, committed) -> offsets.put(partition, committed.offset()));
    return offsets;
  }

  private static void goesOn(TestCluster cluster, String... topics) {
    for (String topic : topics) {
      int before = cluster.clients().readAll(topic).size();
      Stored.append(cluster, topic);
      assertThat(cluster.clients().readAll(topic)).as(topic).hasSize(before + 2);
    }
  }
}
