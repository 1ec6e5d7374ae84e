package io.millrace.simulation.scene;

import static io.millrace.simulation.scene.TrashCluster.COPY;
import static io.millrace.simulation.scene.TrashCluster.ORDERS;
import static io.millrace.simulation.scene.TrashCluster.QUICK;
import static io.millrace.simulation.scene.TrashCluster.read;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.api.RequestParser;
import io.millrace.admin.link.LinkOperations;
import io.millrace.admin.link.LinkOperations.LinkName;
import io.millrace.admin.link.LinkSpec;
import io.millrace.admin.trash.TrashOperations;
import io.millrace.simulation.link.Site;
import io.millrace.simulation.tier.TieredWork;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/// A transaction writes to `orders` and `payments`, and `orders` is deleted before its markers are
/// written.
public final class TrashTransactionScenes {
  private static final TopicPartition PAYMENTS = new TopicPartition("payments", 0);

  private final TrashCluster c;
  private final InitProducerIdResponseData producer;

  private TrashTransactionScenes(int nodes, Map<String, String> settings) {
    this(nodes, QUICK, settings);
  }

  private TrashTransactionScenes(
      int nodes, Map<String, String> properties, Map<String, String> settings) {
    c = new TrashCluster(nodes, properties, settings);
    c.site.createTopic("payments", 1, Map.of());
    producer = c.admin.initProducer("shop");
    write(ORDERS);
    write(PAYMENTS);
  }

  private void write(TopicPartition partition) {
    var batch =
        MemoryRecords.withTransactionalRecords(
            Compression.NONE,
            producer.producerId(),
            producer.producerEpoch(),
            0,
            new SimpleRecord(c.clusters.world.clock().wallMs(), Utils.utf8("half")));
    c.site.produce(partition, batch, "shop").maybeThrow();
  }

  private Errors commit() {
    var request =
        new EndTxnRequestData()
            .setTransactionalId("shop")
            .setProducerId(producer.producerId())
            .setProducerEpoch(producer.producerEpoch())
            .setCommitted(true);
    Errors[] result = new Errors[1];
    c.clusters.await(
        "the coordinator",
        () -> {
          result[0] = Errors.forCode(((EndTxnResponseData) c.site.send(request)).errorCode());
          return !(result[0].exception() instanceof RetriableException);
        });
    c.run(1);
    return result[0];
  }

  /// A later record is visible only if the transaction has ended.
  private void expect(TopicPartition restored, String... values) {
    for (TopicPartition partition : List.of(restored, PAYMENTS)) {
      c.site.produce(partition, "later").maybeThrow();
      assertThat(c.site.values(partition)).as("%s", partition).containsExactly(values);
    }
  }

  public static void aCommitAfterTheRestoreIsAborted() {
    var scene = new TrashTransactionScenes(3, Map.of());
    scene.c.delete("orders");
    scene.c.restore("orders", null);
    assertThat(scene.commit()).isEqualTo(Errors.TRANSACTION_ABORTABLE);
    scene.expect(ORDERS, "later");
  }

  public static void aCommitBeforeTheRestoreIsAborted() {
    var scene = new TrashTransactionScenes(1, Map.of());
    scene.c.delete("orders");
    assertThat(scene.commit()).isEqualTo(Errors.TRANSACTION_ABORTABLE);
    scene.c.restore("orders", null);
    scene.expect(ORDERS, "later");
  }

  public static void aNewCoordinatorAbortsAlthoughTheNameExistsAgain() {
    var scene = new TrashTransactionScenes(1, Map.of());
    scene.c.delete("orders");
    scene.c.site.createTopic("orders", 1, Map.of());
    scene.c.killAndRestart();
    assertThat(scene.commit()).isEqualTo(Errors.TRANSACTION_ABORTABLE);
    scene.c.restore("orders", "copy");
    scene.expect(COPY, "later");
  }

  public static void withoutATrashTheCommitSucceedsAsOnKafka() {
    var scene = new TrashTransactionScenes(1, Map.of("trash.enable", "false"));
    scene.c.delete("orders");
    assertThat(scene.commit()).isEqualTo(Errors.NONE);
    assertThat(scene.c.site.values(PAYMENTS)).containsExactly("half");
  }

  public static void aCommitThatWasDecidedStaysWhole() {
    var scene = new TrashTransactionScenes(3, Map.of());
    scene.deleteBeforeTheMarker();

    scene.c.restore("orders", null);

    scene.expect(ORDERS, "half", "later");
  }

  /// The marker cannot be written before the crash, because the only replica of `payments` is down.
  /// The producer sends nothing after its commit, so only loading the shard can complete it.
  public static void aNewCoordinatorCompletesACommitThatWasDecided() {
    var scene = new TrashTransactionScenes(3, Map.of());
    TrashCluster c = scene.c;
    c.place(PAYMENTS, 3);
    c.stop(3);
    assertThat(scene.commit()).isEqualTo(Errors.NONE);
    c.delete("orders");

    c.killAndRestart();
    c.run(5);

    assertThat(c.site.values(PAYMENTS)).containsExactly("half");
  }

  public static void aCommitThatWasDecidedStaysWholeAlthoughTheIdExistsAgain() {
    var scene =
        new TrashTransactionScenes(3, TieredWork.SETTINGS, Map.of("remote.storage.enable", "true"));
    TrashCluster c = scene.c;
    var id = c.site.topicId("orders");
    scene.deleteBeforeTheMarker();
    // The entry stays, because a broker is down.
    c.stop(2);
    c.restore("orders", null);
    c.startStoppedNodes();
    assertThat(c.site.topicId("orders")).isEqualTo(id);

    c.restore("orders", "copy");

    scene.expect(COPY, "half", "later");
  }

  public static void aMirrorReturnsAlthoughItsLinkHasCreatedItAgain() {
    var c = new TrashCluster(1, QUICK, Map.of(), "west");
    Site west = c.clusters.site("west");
    var westAdmin = new SiteAdmin(c.clusters, west);
    westAdmin.initProducer("local");
    var link = RequestParser.parse(LinkSpec.class, "name=dr&remote=east&topics_include=orders");
    west.apply(LinkOperations.CREATE, link);
    c.write(5);
    var records = read(c.site, ORDERS);
    c.admin.beginTransaction("shop", ORDERS, "open");
    c.run(5);
    var id = west.topicId("orders");
    westAdmin.deleteTopic("orders");
    c.run(1);
    west.apply(LinkOperations.DELETE, new LinkName("dr"));
    west.apply(LinkOperations.CREATE, link);
    c.clusters.await("the new mirror", () -> west.cluster.image().topics().getTopic(id) != null);

    west.apply(
        TrashOperations.RESTORE,
        new TrashOperations.Restore("orders", null, "copy", List.of(), List.of()));
    c.run(1);

    assertThat(read(west, COPY)).isEqualTo(records);
  }

  private void deleteBeforeTheMarker() {
    c.place(ORDERS, 3);
    c.place(new TopicPartition("orders", 1), 3);
    c.place(PAYMENTS, 1, 2);
    c.run(1);
    c.stop(3);
    assertThat(commit()).isEqualTo(Errors.NONE);
    c.delete("orders");
    // The coordinator has forgotten the transaction.
    c.admin.initProducer("shop");
    c.killAndRestart();
    c.run(2);
  }

  public static void aCommitThatStillWaitsForAnotherTopicStaysWhole() {
    var scene = new TrashTransactionScenes(3, Map.of());
    TrashCluster c = scene.c;
    c.place(ORDERS, 2, 3);
    c.place(PAYMENTS, 3);
    // Without enough replicas in sync, the marker is refused.
    c.admin.set("orders", "min.insync.replicas", "2").maybeThrow();
    c.stop(3);
    assertThat(scene.commit()).isEqualTo(Errors.NONE);
    c.delete("orders");

    c.restore("orders", "copy");
    c.startStoppedNodes();

    scene.expect(COPY, "half", "later");
  }
}
