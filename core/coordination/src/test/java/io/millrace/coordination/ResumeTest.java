package io.millrace.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.transaction.MarkerWriter;
import io.millrace.coordination.transaction.TransactionCoordinator;
import io.millrace.metadata.image.TestImages;
import io.millrace.peer.Peers;
import io.millrace.replication.hosted.TopicTable;
import io.millrace.replication.region.NoRoutes;
import io.millrace.runtime.Application;
import io.millrace.runtime.EventLoop;
import io.millrace.virtual.VirtualNode;
import io.millrace.virtual.VirtualWorld;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.transaction.TransactionCoordinatorRecordSerde;
import org.apache.kafka.coordinator.transaction.TransactionLogConfig;
import org.apache.kafka.coordinator.transaction.TransactionState;
import org.apache.kafka.coordinator.transaction.TransactionStateManagerConfig;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogKey;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogValue;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.junit.jupiter.api.Test;

/// A new transaction coordinator finds a prepared commit.
class ResumeTest {
  private static final long SECOND = 1_000_000_000L;

  private final VirtualWorld world = VirtualWorld.builder(1).loops(1).build();
  private final VirtualNode node = world.node("node");
  private final EventLoop loop = node.loops().getFirst();
  private final MemoryLog log = new MemoryLog(loop);
  private final TransactionCoordinator coordinator =
      new TransactionCoordinator(
          node,
          1,
          new AbstractConfig(
              Utils.mergeConfigs(
                  List.of(
                      TransactionLogConfig.CONFIG_DEF, TransactionStateManagerConfig.CONFIG_DEF)),
              Map.of(),
              false),
          new Peers(node, "PLAINTEXT"),
          NoRoutes.create(),
          node.loops(),
          _ -> log,
          () -> 8,
          new MarkerWriter(() -> TopicTable.EMPTY, null, node.clock()));

  @Test
  void completesItAlthoughTheFirstBatchAfterTheLoadIsRejected() {
    storePreparedCommit();
    log.failNextAppend(Errors.NOT_ENOUGH_REPLICAS);
    coordinator.start();
    elect();
    beginUntilLoaded();
    world.runFor(SECOND / 2);
    assertThat(log.appends()).isOne();

    world.runFor(SECOND);
    var described = coordinator.describe("prepared");
    world.runFor(SECOND);
    assertThat(described.join().state()).isEqualTo(TransactionState.COMPLETE_COMMIT);
  }

  /// Another producer's request is always queued, so it runs between the load and the resumption.
  private void beginUntilLoaded() {
    coordinator
        .begin(Application.UNKNOWN, "other", 60_000, -1, (short) -1)
        .thenAccept(response -> {
          if (response.error() == Errors.COORDINATOR_LOAD_IN_PROGRESS) {
            beginUntilLoaded();
          }
        });
  }

  private void storePreparedCommit() {
    var value =
        new TransactionLogValue()
            .setProducerId(7)
            .setTransactionStatus(TransactionState.PREPARE_COMMIT.id());
    var record =
        CoordinatorRecord.record(
            new TransactionLogKey().setTransactionalId("prepared"),
            new ApiMessageAndVersion(value, (short) 1));
    var serde = new TransactionCoordinatorRecordSerde();
    log.store(
        MemoryRecords.withRecords(
            Compression.NONE,
            new SimpleRecord(serde.serializeKey(record), serde.serializeValue(record))));
  }

  private void elect() {
    var id = new Uuid(7, 7);
    MetadataDelta delta = new MetadataDelta.Builder().setImage(MetadataImage.EMPTY).build();
    delta.replay(new TopicRecord().setName(Topic.TRANSACTION_STATE_TOPIC_NAME).setTopicId(id));
    delta.replay(TestImages.partition(id, 0, 1));
    coordinator.onImage(delta, delta.apply(MetadataProvenance.EMPTY));
  }
}
