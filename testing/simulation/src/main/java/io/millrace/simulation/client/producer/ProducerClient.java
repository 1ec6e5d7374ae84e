package io.millrace.simulation.client.producer;

import io.millrace.simulation.audit.EveryRequestAnswered;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.Requests;
import io.millrace.simulation.client.WireClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;

/// Sends batches to all partitions of a topic, with up to five requests in flight per broker. Its
/// retries keep the order of their sequences, as the Java client's do.
public final class ProducerClient {
  private static final int MAX_IN_FLIGHT = 5;
  private static final int REQUEST_TIMEOUT_MS = 2_000;
  private static final long REFRESH_NANOS = 1_000_000_000L;
  private static final short ALL = -1;

  /// Older librdkafka clients do not renew a SASL session, and lose their connection when it ends.
  private static final int REQUESTS_PER_SESSION = 50;

  private final ClusterClient cluster;
  private final String topic;
  private final BatchWriter.Identity identity;
  private final short acks;
  private final boolean retries;
  private final Runnable onFailure;
  private final List<PartitionQueue> queues = new ArrayList<>();
  private final Map<Integer, Integer> inFlight = new TreeMap<>();
  private int requests;
  private boolean refreshing;
  private boolean retrying;
  private String last = "nothing";

  /// @param cluster knows the topic
  /// @param onFailure must end the process, after an error that [ClusterClient#expected] allows
  public ProducerClient(
      ClusterClient cluster,
      String topic,
      BatchWriter.Identity identity,
      short acks,
      boolean retries,
      Runnable onFailure) {
    this.cluster = cluster;
    this.topic = topic;
    this.identity = identity;
    this.acks = acks;
    this.retries = retries;
    this.onFailure = onFailure;
    for (int i = 0; i < cluster.partitions(topic); i++) {
      queues.add(new PartitionQueue(new TopicPartition(topic, i), isIdempotent()));
    }
    refreshSometimes();
  }

  private boolean isIdempotent() {
    return identity.producerId() >= 0;
  }

  public int partitions() {
    return queues.size();
  }

  public boolean hasRoom(int partition) {
    return queues.get(partition).canTakeMore();
  }

  public void send(
      int partition, BatchWriter.Receipt receipt, List<SimpleRecord> records, boolean compressed) {
    queues.get(partition).add(receipt, records, compressed);
  }

  /// Whether every batch was acknowledged or given up.
  public boolean isIdle() {
    return queues.stream().allMatch(PartitionQueue::isEmpty);
  }

  @Override
  public String toString() {
    return "last response: " + last + ", waiting: " + queues;
  }

  private void refreshSometimes() {
    refresh();
    cluster.loop().schedule(REFRESH_NANOS, this::refreshSometimes);
  }

  private void refresh() {
    if (refreshing) {
      return;
    }
    refreshing = true;
    cluster.refresh(
        List.of(topic),
        complete -> {
          refreshing = false;
          drain();
          if (!complete && !isIdle()) {
            retrySoon();
          }
        });
  }

  private void retrySoon() {
    if (!retrying) {
      retrying = true;
      cluster.later(() -> {
        retrying = false;
        refresh();
        drain();
      });
    }
  }

  // Sending.

  /// Sends the next batch of each partition.
  public void drain() {
    Map<Integer, List<ProducerBatch>> byLeader = new TreeMap<>();
    for (PartitionQueue queue : queues) {
      int leader = cluster.leader(queue.partition());
      if (leader >= 0 && inFlight.getOrDefault(leader, 0) < MAX_IN_FLIGHT) {
        ProducerBatch batch = queue.next();
        if (batch != null) {
          byLeader.computeIfAbsent(leader, _ -> new ArrayList<>()).add(batch);
        }
      }
    }
    byLeader.forEach(this::send);
  }

  private void send(int broker, List<ProducerBatch> batches) {
    List<ProduceRequestData.PartitionProduceData> partitions = new ArrayList<>();
    for (ProducerBatch batch : batches) {
      batch.receipt().onSent(broker);
      partitions.add(
          new ProduceRequestData.PartitionProduceData()
              .setIndex(batch.partition().partition())
              .setRecords(batch.encode(identity.producerId(), identity.epoch())));
    }
    ProduceRequestData.TopicProduceDataCollection topics =
        new ProduceRequestData.TopicProduceDataCollection();
    topics.add(
        new ProduceRequestData.TopicProduceData()
            .setTopicId(cluster.topicId(topic))
            .setPartitionData(partitions));
    ProduceRequestData request =
        new ProduceRequestData()
            .setAcks(acks)
            .setTimeoutMs(REQUEST_TIMEOUT_MS)
            .setTopicData(topics);
    if (acks == 0) {
      boolean connected = cluster.broker(broker).sendUnanswered(ApiKeys.PRODUCE, request);
      batches.forEach(batch -> queue(batch).done(batch));
      if (!connected) {
        // Any request opens a connection.
        cluster.broker(broker).send(ApiKeys.METADATA, Requests.metadata(topic), _ -> {});
      }
      return;
    }
    inFlight.merge(broker, 1, Integer::sum);
    WireClient connection = cluster.broker(broker);
    connection.send(
        ApiKeys.PRODUCE,
        request,
        answer -> {
          inFlight.merge(broker, -1, Integer::sum);
          if (answer == null && connection.wasClosedByBroker()) {
            batches.forEach(batch -> batch.receipt().onNeedlessFailure());
          }
          onAnswer(broker, batches, answer instanceof ProduceResponseData data ? data : null);
        });
    if (!isIdempotent() && acks == ALL && ++requests % REQUESTS_PER_SESSION == 0) {
      connection.sendInvalid();
    }
  }

  private PartitionQueue queue(ProducerBatch batch) {
    return queues.get(batch.partition().partition());
  }

  // Answers.

  private void onAnswer(
      int broker, List<ProducerBatch> batches, @Nullable ProduceResponseData answer) {
    boolean again = false;
    for (ProducerBatch batch : batches) {
      ProduceResponseData.PartitionProduceResponse result =
          answer == null ? null : find(answer, batch.partition().partition());
      if (result == null) {
        last = "connection lost";
        again |= failed(batch, null);
      } else {
        again |= !onResult(broker, batch, result);
      }
    }
    if (again) {
      retrySoon();
    } else {
      drain();
    }
  }

  private static ProduceResponseData.@Nullable PartitionProduceResponse find(
      ProduceResponseData answer, int partition) {
    for (ProduceResponseData.TopicProduceResponse topic : answer.responses()) {
      for (ProduceResponseData.PartitionProduceResponse result : topic.partitionResponses()) {
        if (result.index() == partition) {
          return result;
        }
      }
    }
    throw EveryRequestAnswered.incomplete("Produce", "partition " + partition);
  }

  /// Whether the batch is done.
  private boolean onResult(
      int broker, ProducerBatch batch, ProduceResponseData.PartitionProduceResponse result) {
    Errors error = Errors.forCode(result.errorCode());
    last =
        batch.partition()
            + " "
            + error
            + " at "
            + result.baseOffset()
            + " "
            + result.errorMessage();
    PartitionQueue queue = queue(batch);
    switch (error) {
      case NONE, DUPLICATE_SEQUENCE_NUMBER -> {
        long offset = error == Errors.NONE ? result.baseOffset() : -1;
        if (isIdempotent() && offset >= 0 && !queue.onStored(batch, offset)) {
          return endAfterSequenceError(batch);
        }
        queue.done(batch);
        if (acks == ALL) {
          batch.receipt().onStored(cluster.topicId(topic), offset);
        } else {
          batch.receipt().onLeaderAck(broker, cluster.topicId(topic), offset);
        }
        return true;
      }
      case OUT_OF_ORDER_SEQUENCE_NUMBER, UNKNOWN_PRODUCER_ID -> {
        if (queue.wasDue(batch)) {
          return endAfterSequenceError(batch);
        }
      }
      default -> {
        if (error == Errors.REQUEST_TIMED_OUT && acks != ALL) {
          batch.receipt().onNeedlessFailure();
        }
        if (!(error.exception() instanceof RetriableException)) {
          if (!cluster.expected().allowsRefusal(error)) {
            throw EveryRequestAnswered.refused(cluster.name(), last);
          }
          onFailure.run();
        }
      }
    }
    return !failed(batch, error);
  }

  private boolean endAfterSequenceError(ProducerBatch batch) {
    SequencesContinue.requireExplained(
        cluster, batch.partition(), queue(batch).offsetBefore(batch), last);
    onFailure.run();
    return false;
  }

  /// Whether it is to be sent again.
  private boolean failed(ProducerBatch batch, @Nullable Errors error) {
    if (retries) {
      queue(batch).again(batch);
      return true;
    }
    queue(batch).done(batch);
    return error != null;
  }
}
