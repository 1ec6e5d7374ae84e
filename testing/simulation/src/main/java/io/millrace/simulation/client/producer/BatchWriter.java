package io.millrace.simulation.client.producer;

import io.millrace.simulation.audit.EveryRequestAnswered;
import io.millrace.simulation.audit.FencedWritesNothing;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.Requests;
import java.util.ArrayDeque;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;

/// Writes batches as one idempotent producer, in transactions or without, one after the other, each
/// until it is acknowledged.
public final class BatchWriter {

  /// Who writes.
  ///
  /// @param transactionalId null outside of transactions
  public record Identity(@Nullable String transactionalId, long producerId, short epoch) {
    /// A producer without idempotence.
    public static final Identity NONE =
        new Identity(null, RecordBatch.NO_PRODUCER_ID, RecordBatch.NO_PRODUCER_EPOCH);
  }

  /// Is told of each request for one batch, and of its acknowledgement.
  public interface Receipt {
    Receipt NONE = new Receipt() {};

    default void onSent(int broker) {}

    /// The last request has failed in a way that Kafka's would not have.
    default void onNeedlessFailure() {}

    /// @param topicId zero in protocol versions that name topics
    /// @param baseOffset -1 if the response has none
    default void onStored(Uuid topicId, long baseOffset) {}

    /// A broker has acknowledged the batch with `acks=1`.
    default void onLeaderAck(int broker, Uuid topicId, long baseOffset) {}
  }

  private record Batch(
      TopicPartition partition, int sequence, Receipt receipt, SimpleRecord[] records) {}

  /// Any transaction may time out, or be fenced by the next process.
  private static final Set<Errors> ABORTING =
      EnumSet.of(
          Errors.PRODUCER_FENCED,
          Errors.INVALID_PRODUCER_EPOCH,
          Errors.INVALID_PRODUCER_ID_MAPPING,
          Errors.INVALID_TXN_STATE,
          Errors.TRANSACTION_ABORTABLE);

  private final ClusterClient cluster;

  private final String topic;
  private final Identity identity;
  private final Supplier<FencedWritesNothing.Answer> onSent;
  private final ArrayDeque<Batch> batches = new ArrayDeque<>();
  private final Map<Integer, Integer> sequences = new TreeMap<>();

  /// By partition, the base offset of the last acknowledged batch.
  private final Map<Integer, Long> offsets = new TreeMap<>();

  /// Hears of the first batch in line. A repetition may be known again, by a leader that has not
  /// heard of the next epoch, although nothing is written any more: so what counts is when the
  /// batch left first.
  private FencedWritesNothing.@Nullable Answer heard;

  private String last = "nothing";

  /// @param onSent called for each request; what it returns hears the answer
  public BatchWriter(
      ClusterClient cluster,
      String topic,
      Identity identity,
      Supplier<FencedWritesNothing.Answer> onSent) {
    this.cluster = cluster;

    this.topic = topic;
    this.identity = identity;
    this.onSent = onSent;
  }

  /// Asks for a producer id outside of transactions, until it is given one.
  public static void identify(ClusterClient cluster, Consumer<Identity> then) {
    cluster.toAny(
        ApiKeys.INIT_PRODUCER_ID,
        new InitProducerIdRequestData().setTransactionalId(null),
        answer -> {
          if (answer instanceof InitProducerIdResponseData data && data.errorCode() == 0) {
            then.accept(new Identity(null, data.producerId(), data.producerEpoch()));
          } else {
            cluster.later(() -> identify(cluster, then));
          }
        });
  }

  public void add(int partition, Receipt receipt, SimpleRecord... records) {
    int sequence = sequences.getOrDefault(partition, 0);
    sequences.put(partition, sequence + records.length);
    batches.add(new Batch(new TopicPartition(topic, partition), sequence, receipt, records));
  }

  @Override
  public String toString() {
    return last;
  }

  /// Writes what was added.
  ///
  /// @param then gets whether all is written; else the producer is not to go on
  public void write(Consumer<Boolean> then) {
    Batch batch = batches.peek();
    if (batch == null) {
      then.accept(true);
      return;
    }
    int leader = cluster.leader(batch.partition());
    if (leader < 0) {
      refresh(then);
      return;
    }
    batch.receipt().onSent(leader);
    FencedWritesNothing.Answer asked = onSent.get();
    FencedWritesNothing.Answer first = heard == null ? asked : heard;
    heard = first;
    cluster
        .broker(leader)
        .send(ApiKeys.PRODUCE, encode(batch), answer -> onAnswer(answer, first, then));
  }

  private void refresh(Consumer<Boolean> then) {
    cluster.refresh(List.of(topic), _ -> cluster.later(() -> write(then)));
  }

  private ProduceRequestData encode(Batch batch) {
    SimpleRecord[] records = batch.records();
    long id = identity.producerId();
    short epoch = identity.epoch();
    int sequence = batch.sequence();
    var request =
        Requests.produce(
            cluster,
            batch.partition(),
            identity.transactionalId() == null
                ? MemoryRecords.withIdempotentRecords(
                    Compression.NONE, id, epoch, sequence, records)
                : MemoryRecords.withTransactionalRecords(
                    Compression.NONE, id, epoch, sequence, records));
    return request
        .setTransactionalId(identity.transactionalId())
        .setAcks((short) -1)
        .setTimeoutMs(cluster.requestTimeoutMs() * 2 / 3);
  }

  private void onAnswer(
      @Nullable Object answer, FencedWritesNothing.Answer asked, Consumer<Boolean> then) {
    TopicPartition partition = batches.element().partition();
    Errors error = Errors.NETWORK_EXCEPTION;
    Uuid topicId = Uuid.ZERO_UUID;
    long baseOffset = -1;
    if (answer instanceof ProduceResponseData data) {
      var response = data.responses().iterator().next();
      var result = response.partitionResponses().getFirst();
      topicId = response.topicId();
      error = Errors.forCode(result.errorCode());
      last = "produce " + error + " " + result.errorMessage();
      baseOffset = result.baseOffset();
      asked.is(error);
    }
    switch (error) {
      case NONE, DUPLICATE_SEQUENCE_NUMBER -> {
        offsets.merge(partition.partition(), baseOffset, Math::max);
        batches.remove().receipt().onStored(topicId, baseOffset);
        heard = null;
        write(then);
      }
      case OUT_OF_ORDER_SEQUENCE_NUMBER, UNKNOWN_PRODUCER_ID -> {
        SequencesContinue.requireExplained(
            cluster, partition, offsets.getOrDefault(partition.partition(), -1L), last);
        then.accept(false);
      }
      default -> {
        if (error.exception() instanceof RetriableException) {
          refresh(then);
        } else if ((identity.transactionalId() != null && ABORTING.contains(error))
            || cluster.expected().allowsRefusal(error)) {
          then.accept(false);
        } else {
          throw EveryRequestAnswered.refused(cluster.name(), last);
        }
      }
    }
  }
}
