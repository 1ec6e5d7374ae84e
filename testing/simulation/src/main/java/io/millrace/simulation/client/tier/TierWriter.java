package io.millrace.simulation.client.tier;

import io.millrace.runtime.Clock;
import io.millrace.runtime.World;
import io.millrace.simulation.audit.tier.TieredTopic;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.CoordinatorLink;
import io.millrace.simulation.client.SimulatedClient;
import io.millrace.simulation.client.producer.BatchWriter;
import java.util.List;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.jspecify.annotations.Nullable;

/// Writes keyed records to a tiered topic, a batch at a time. Its transactions span several
/// segments, and half of them are aborted.
public final class TierWriter implements SimulatedClient {
  private static final long PAUSE_NANOS = 400_000_000L;
  private static final long REQUEST_NANOS = 3_000_000_000L;
  private static final int TRANSACTION_TIMEOUT_MS = 8_000;
  private static final int BATCHES_A_TRANSACTION = 6;
  private static final int KEYS = 40;
  private static final int MS_PER_NEW_KEY = 150;
  private static final int VALUE_BYTES = 50;

  private final ClusterClient cluster;
  private final CoordinatorLink coordinator;
  private final Clock clock;
  private final TieredTopic topic;
  private final boolean transactional;
  private boolean stopped;
  private boolean idle;

  /// @param number of this writer in its topic; all but number 0 use transactions
  public TierWriter(World world, List<String> bootstrap, TieredTopic topic, int number) {
    String name = topic.topic() + "-writer-" + number;
    this.cluster = new ClusterClient(world, world.loops().getFirst(), name, bootstrap);
    this.coordinator = new CoordinatorLink(cluster, CoordinatorType.TRANSACTION, name);
    this.clock = world.clock();
    this.topic = topic;
    this.transactional = number > 0;
  }

  @Override
  public void start() {
    cluster.loop().execute(this::identify);
  }

  /// A new epoch also aborts what was left open.
  private void identify() {
    if (transactional) {
      coordinator.send(
          ApiKeys.INIT_PRODUCER_ID,
          new InitProducerIdRequestData()
              .setTransactionalId(cluster.name())
              .setTransactionTimeoutMs(TRANSACTION_TIMEOUT_MS),
          REQUEST_NANOS,
          this::onCoordinator);
    } else if (topic == TieredTopic.DOOMED) {
      // Sequence numbers would not outlive the topic.
      begin(
          new BatchWriter.Identity(
              null, RecordBatch.NO_PRODUCER_ID, RecordBatch.NO_PRODUCER_EPOCH));
    } else {
      BatchWriter.identify(cluster, this::begin);
    }
  }

  private void onCoordinator(@Nullable ApiMessage answer) {
    switch (answer) {
      case InitProducerIdResponseData init ->
          goOn(init.errorCode(), init.producerId(), init.producerEpoch());
      case EndTxnResponseData end -> goOn(end.errorCode(), end.producerId(), end.producerEpoch());
      case null, default -> cluster.later(this::identify);
    }
  }

  private void goOn(short error, long producerId, short epoch) {
    if (coordinator.isGone(Errors.forCode(error)) || error != Errors.NONE.code()) {
      cluster.later(this::identify);
    } else {
      begin(new BatchWriter.Identity(cluster.name(), producerId, epoch));
    }
  }

  private void begin(BatchWriter.Identity identity) {
    idle = stopped;
    if (!idle) {
      write(identity, new BatchWriter(cluster, topic.topic(), identity, () -> _ -> {}));
    }
  }

  private void write(BatchWriter.Identity identity, BatchWriter out) {
    out.add(0, BatchWriter.Receipt.NONE, record(), record());
    out.write(written ->
        cluster
            .loop()
            .schedule(
                cluster.random().nextLong(PAUSE_NANOS),
                written ? () -> onWritten(identity, out) : this::identify));
  }

  private void onWritten(BatchWriter.Identity identity, BatchWriter out) {
    if (transactional && (stopped || cluster.random().nextInt(BATCHES_A_TRANSACTION) == 0)) {
      coordinator.send(
          ApiKeys.END_TXN,
          new EndTxnRequestData()
              .setTransactionalId(cluster.name())
              .setProducerId(identity.producerId())
              .setProducerEpoch(identity.epoch())
              .setCommitted(cluster.random().nextBoolean()),
          REQUEST_NANOS,
          this::onCoordinator);
    } else if (stopped) {
      idle = true;
    } else {
      write(identity, out);
    }
  }

  private SimpleRecord record() {
    // A moving key range: no later write hides a deleted key that has come back.
    long firstKey = topic == TieredTopic.LATE ? clock.wallMs() / MS_PER_NEW_KEY : 0;
    byte[] key = {(byte) (firstKey + cluster.random().nextInt(KEYS))};
    byte[] value = new byte[VALUE_BYTES];
    cluster.random().nextBytes(value);
    boolean tombstone = topic.isCompacted() && cluster.random().nextInt(3) == 0;
    return new SimpleRecord(clock.wallMs(), key, tombstone ? null : value);
  }

  @Override
  public void stop() {
    stopped = true;
  }

  /// A deleted topic acknowledges nothing.
  @Override
  public boolean isIdle() {
    return idle || (stopped && topic == TieredTopic.DOOMED);
  }

  @Override
  public String toString() {
    return cluster.name() + (idle ? ": idle" : ": busy, " + coordinator);
  }
}
