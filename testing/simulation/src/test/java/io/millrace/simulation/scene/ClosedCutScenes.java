package io.millrace.simulation.scene;

import static io.millrace.simulation.scene.LinkPair.LINK;
import static io.millrace.simulation.scene.LinkPair.ORDERS;
import static io.millrace.simulation.scene.LinkPair.SPEC;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.link.LinkOperations;
import io.millrace.admin.link.LinkOperations.LinkName;
import io.millrace.admin.link.LinkReport;
import io.millrace.admin.link.LinkSpec;
import io.millrace.admin.link.LinkState;
import io.millrace.admin.link.LinkStatus;
import io.millrace.replication.follower.CutPoint;
import io.millrace.simulation.client.application.Application;
import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.link.LinkedClusters;
import io.millrace.simulation.link.Site;
import io.millrace.simulation.model.Model;
import io.millrace.simulation.program.ClientKind;
import io.millrace.simulation.program.Program;
import io.millrace.virtual.Link;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/// Transactions at a failover, and the events that invalidate a cut.
public final class ClosedCutScenes {
  private static final Map<String, String> COMPACTED =
      Map.of("cleanup.policy", "compact", "segment.ms", "500", "min.cleanable.dirty.ratio", "0");

  private ClosedCutScenes() {}

  public static void aHalfMirroredTransactionIsNeitherReadNorCompactedNorKept() {
    var pair = new LinkPair(3);
    pair.east.createTopic("orders", 3, COMPACTED);
    pair.west.apply(LinkOperations.CREATE, SPEC);
    awaitAtomicity(pair, LinkStatus.WHOLE_TRANSACTIONS);
    TopicPartition current = ledBy(pair.west, "orders", 2);
    TopicPartition lagging = ledBy(pair.west, "orders", 3);
    commit(pair, "old", current, lagging);
    pair.await(() -> pair.west.values(current).contains("old"));

    // The link's coordinator, west1, reads one marker before the commit, and never the other.
    linksFromSource(pair, "west3").forEach(Link::cut);
    linksFromSource(pair, "west1").forEach(Link::cut);
    commit(pair, "new", current, lagging);
    pair.runSeconds(1);
    linksFromSource(pair, "west1").forEach(Link::heal);
    for (String plain : List.of("x", "y")) {
      pair.runSeconds(1);
      pair.write(
          pair.east,
          current,
          MemoryRecords.withRecords(Compression.NONE, pair.record(plain, plain)));
    }
    pair.runSeconds(2);
    assertThat(pair.west.values(current)).containsExactly("old");

    pair.clusters.isolate(pair.east);
    pair.west.cluster.nodes().getFirst().kill();
    pair.runSeconds(1);
    pair.failOver();

    assertThat(pair.status(pair.west).atomicity()).isEqualTo(LinkStatus.WHOLE_TRANSACTIONS);
    assertThat(pair.west.values(current)).containsExactly("old");
    assertThat(pair.west.values(lagging)).containsExactly("old");
    assertThat(pair.west.values(new TopicPartition("orders.diverged", current.partition())))
        .containsExactly("new", "x", "y");

    pair.clusters.start();
    LinkReport report = pair.heal();
    assertThat(report.tails())
        .map(LinkReport.SavedTail::records)
        .containsExactlyInAnyOrder(3L, 3L, 1L);
    assertThat(report.records()).isEqualTo(4);
  }

  /// Each producer has its own coordinator, so only the partitions order the transactions.
  public static void transactionsThatDependOnAHalfMirroredOneAreUndoneToo() {
    var pair = new LinkPair(3);
    pair.east.createTopic("orders", 3, Map.of());
    pair.east.createTopic("copies", 3, Map.of());
    pair.east.send(new FindCoordinatorRequestData().setCoordinatorKeys(List.of("copier")));
    pair.west.apply(LinkOperations.CREATE, SPEC);
    awaitAtomicity(pair, LinkStatus.WHOLE_TRANSACTIONS);
    TopicPartition other = ledBy(pair.west, "orders", 1);
    TopicPartition shared = ledBy(pair.west, "orders", 2);
    TopicPartition lagging = ledBy(pair.west, "orders", 3);
    TopicPartition output = ledBy(pair.west, "copies", 1);
    commit(pair, "old", other, shared, output);
    pair.await(() -> pair.west.values(output).contains("old"));

    linksFromSource(pair, "west3").forEach(Link::cut);
    commit(pair, "half", shared, lagging);
    pair.await(() -> pair.east.values(shared).contains("half"));
    end(pair, write(pair, "writer-1", "behind", shared, other));
    EndTxnRequestData copier = write(pair, "writer-2", "copy of half", output);
    commitEndOffset(pair, copier, shared);
    end(pair, copier);
    pair.runSeconds(2);
    pair.failOver();

    assertThat(List.of(other, shared, output)).map(pair.west::values).containsOnly(List.of("old"));
  }

  /// The link's coordinator, west1, cannot read the commit whose marker west2 mirrors late.
  public static void theRpoIncludesTheOutageUntilTheCutHasPassedItsCommits() {
    var pair = new LinkPair(3);
    pair.east.createTopic("orders", 3, Map.of());
    pair.west.apply(LinkOperations.CREATE, SPEC);
    awaitAtomicity(pair, LinkStatus.WHOLE_TRANSACTIONS);
    TopicPartition late = ledBy(pair.west, "orders", 2);
    pair.clusters.isolate(pair.east);
    commit(pair, "late", late);
    pair.runSeconds(4);

    pair.clusters.heal();
    linksFromSource(pair, "west1").forEach(Link::cut);
    pair.awaitEqual(late);
    pair.runSeconds(1);

    assertThat(pair.west.values(late)).isEmpty();
    assertThat(
            pair.status(pair.west).topics().getFirst().partitions().get(late.partition()).rpoMs())
        .isGreaterThan(5_000);
    pair.clusters.heal();
    pair.await(() -> pair.status(pair.west).rpoMs() instanceof Long rpoMs && rpoMs < 1_000);
    assertThat(pair.west.values(late)).containsExactly("late");
  }

  public static void statusNamesATopicOutsideTheLinkBeforeAnyFailover() {
    var pair = new LinkPair(1);
    pair.east.createTopic("orders", 1, Map.of());
    pair.east.createTopic("audit", 1, Map.of());
    pair.west.apply(LinkOperations.CREATE, LinkSpec.of(LINK.name(), "east", List.of("orders")));
    awaitAtomicity(pair, LinkStatus.WHOLE_TRANSACTIONS);

    commit(pair, "a", ORDERS, new TopicPartition("audit", 0));

    awaitAtomicity(pair, "outside the link: 'audit'");
    pair.await(() -> pair.west.values(ORDERS).contains("a"));
  }

  public static void aProducerThatReusesItsEpochIsCoveredOnceItPauses() {
    var pair = new LinkPair(1);
    pair.east.createTopic("orders", Program.SharedTopic.OUTPUT + 1, Map.of());
    var model =
        new Model(Program.of("topology=pair", List.of(), List.of()), pair.clusters.world::nanos);
    var client = new Program.Client(ClientKind.OLD_TRANSACTIONAL, "orders");
    var producer =
        Application.of(
                client,
                new Application.Context(
                    pair.clusters.world.node(SimulatedCluster.CLIENTS),
                    "east",
                    pair.east.cluster.bootstrap(),
                    model,
                    120 * LinkedClusters.MS))
            .getFirst();
    producer.setRunning(true);
    pair.await(() -> model.clients.hasWorked(client, "east"));

    pair.west.apply(LinkOperations.CREATE, SPEC);
    awaitAtomicity(pair, "pause or restart: 'orders-old-transactional'");

    producer.stop();
    awaitAtomicity(pair, LinkStatus.WHOLE_TRANSACTIONS);
  }

  /// A single node that loses its page cache is elected with a shorter log.
  public static void recordsThatTheSourceLostAreSavedAndTheCutStartsAgain() {
    var pair = new LinkPair(1).mirroring(Map.of("write.caching", "true"));
    awaitAtomicity(pair, LinkStatus.WHOLE_TRANSACTIONS);
    List<String> written = new ArrayList<>(List.of("a"));
    pair.await(() -> {
      written.add(written.size() + "x".repeat(20_000));
      pair.write(pair.east, written.getLast());
      pair.awaitEqual(ORDERS);
      pair.east.leader(ORDERS).powerOff();
      pair.clusters.start();
      return pair.east.values(ORDERS).size() < written.size();
    });
    written.removeAll(pair.east.values(ORDERS));

    commit(pair, "b", ORDERS);

    pair.await(() -> pair.west.values(ORDERS).contains("b"));
    pair.awaitEqual(ORDERS);
    assertThat(pair.west.values(new TopicPartition("orders.diverged", 0))).isEqualTo(written);
    pair.await(() -> pair.status(pair.west).problems().toString().contains("source has lost"));
    awaitAtomicity(pair, LinkStatus.WHOLE_TRANSACTIONS);
  }

  public static void aFailoverAfterTheMirrorLostRecordsRewindsGroupsAndPromisesNothing() {
    var pair = new LinkPair(1).mirroring(Map.of());
    var west = new SiteAdmin(pair.clusters, pair.west);
    commit(pair, "b", ORDERS);
    new SiteAdmin(pair.clusters, pair.east).commit("billing", ORDERS, 2);
    pair.runSeconds(7);
    assertThat(west.committed("billing")).isEqualTo(2);
    awaitAtomicity(pair, LinkStatus.WHOLE_TRANSACTIONS);
    pair.clusters.isolate(pair.east);
    var mirror = pair.west.leaderReplica(ORDERS);
    pair.clusters
        .world
        .node("west1")
        .workers()
        .execute(() ->
            mirror
                .rewrites()
                .cutAsLeader(
                    mirror.leaderEpoch(), new CutPoint.LeaderEndsBelow(mirror.logEndOffset(), 1)));
    pair.runSeconds(2);

    assertThat(pair.west.read(LinkOperations.FAILOVER, LINK).warnings())
        .anyMatch(it -> it.contains("below the closed cut"));
    pair.west.apply(LinkOperations.FAILOVER, LINK);
    pair.await(() ->
        String.valueOf(pair.status(pair.west).waitingFor()).contains("--accept weakens-guarantee"));
    pair.west.apply(
        LinkOperations.FAILOVER, new LinkName(LINK.name(), List.of("weakens-guarantee")));
    pair.await(pair.west, LinkState.FAILED_OVER);
    assertThat(pair.status(pair.west).atomicity()).startsWith(LinkStatus.PER_PARTITION);
    assertThat(west.committed("billing")).isEqualTo(1);
  }

  static void awaitAtomicity(LinkPair pair, String ending) {
    pair.await(() ->
        pair.status(pair.west) instanceof LinkStatus status && status.atomicity().endsWith(ending));
  }

  private static Stream<Link> linksFromSource(LinkPair pair, String host) {
    return pair.east.cluster.nodes().stream()
        .map(node -> pair.clusters.world.network().link(node.name(), host));
  }

  private static TopicPartition ledBy(Site site, String topic, int broker) {
    return IntStream.range(0, 3)
        .mapToObj(index -> new TopicPartition(topic, index))
        .filter(id -> site.leader(id).id() == broker)
        .findFirst()
        .orElseThrow();
  }

  /// Writes the value under one key to each partition at the source, in one transaction.
  static void commit(LinkPair pair, String value, TopicPartition... partitions) {
    end(pair, write(pair, "writer-0", value, partitions));
  }

  /// @return the request that commits the transaction
  static EndTxnRequestData write(
      LinkPair pair, String transactionalId, String value, TopicPartition... partitions) {
    var producer = new SiteAdmin(pair.clusters, pair.east).initProducer(transactionalId);
    for (TopicPartition partition : partitions) {
      var batch =
          MemoryRecords.withTransactionalRecords(
              Compression.NONE,
              producer.producerId(),
              producer.producerEpoch(),
              0,
              pair.record("key", value));
      pair.await(() -> pair.east.produce(partition, batch, transactionalId) == Errors.NONE);
    }
    return new EndTxnRequestData()
        .setTransactionalId(transactionalId)
        .setProducerId(producer.producerId())
        .setProducerEpoch(producer.producerEpoch())
        .setCommitted(true);
  }

  private static void commitEndOffset(
      LinkPair pair, EndTxnRequestData transaction, TopicPartition input) {
    var partition =
        new TxnOffsetCommitRequestPartition()
            .setPartitionIndex(input.partition())
            .setCommittedOffset(pair.east.leaderReplica(input).lastStableOffset());
    var topic =
        new TxnOffsetCommitRequestTopic()
            .setName(input.topic())
            .setTopicId(pair.east.topicId(input.topic()))
            .setPartitions(List.of(partition));
    var request =
        new TxnOffsetCommitRequestData()
            .setGroupId("copier")
            .setTransactionalId(transaction.transactionalId())
            .setProducerId(transaction.producerId())
            .setProducerEpoch(transaction.producerEpoch())
            .setTopics(List.of(topic));
    pair.await(() ->
        pair.east.send(request) instanceof TxnOffsetCommitResponseData response
            && response.topics().getFirst().partitions().getFirst().errorCode() == 0);
  }

  private static void end(LinkPair pair, EndTxnRequestData end) {
    pair.await(() -> ((EndTxnResponseData) pair.east.send(end)).errorCode() == Errors.NONE.code());
  }
}
