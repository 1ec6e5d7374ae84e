package io.millrace.simulation.queue;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.millrace.runtime.Clock;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.CoordinatorLink;
import io.millrace.simulation.client.Requests;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.jspecify.annotations.Nullable;

/// Writes jobs, some in transactions that commit or abort. It retries nothing: the log decides
/// which jobs exist.
final class JobProducer {
  private static final String TRANSACTIONAL_ID = "job-producer";
  private static final int TIMEOUT_MS = 2_000;
  private static final long TIMEOUT_NANOS = MILLISECONDS.toNanos(TIMEOUT_MS);

  private final ClusterClient client;
  private final Clock clock;
  private final CoordinatorLink coordinator;
  private int jobs;
  private boolean stopping;
  private boolean stopped;

  JobProducer(ClusterClient client, Clock clock) {
    this.client = client;
    this.clock = clock;
    this.coordinator =
        new CoordinatorLink(
            client, FindCoordinatorRequest.CoordinatorType.TRANSACTION, TRANSACTIONAL_ID);
  }

  void next() {
    client.refresh(
        List.of(ShareRequests.JOBS),
        _ ->
            client.later(() -> {
              if (stopping || client.random().nextInt(5) == 0) {
                beginTransaction();
              } else {
                produce(MemoryRecords.withRecords(Compression.NONE, records()), null, this::next);
              }
            }));
  }

  /// A new epoch also aborts the transaction that a failure has left open.
  private void beginTransaction() {
    var request =
        new InitProducerIdRequestData()
            .setTransactionalId(TRANSACTIONAL_ID)
            .setTransactionTimeoutMs(TIMEOUT_MS);
    coordinator.send(
        ApiKeys.INIT_PRODUCER_ID,
        request,
        TIMEOUT_NANOS,
        response -> {
          if (!(response instanceof InitProducerIdResponseData id)
              || coordinator.isGone(Errors.forCode(id.errorCode()))
              || id.errorCode() != 0) {
            next();
          } else if (stopping) {
            stopped = true;
          } else {
            var end =
                new EndTxnRequestData()
                    .setTransactionalId(TRANSACTIONAL_ID)
                    .setProducerId(id.producerId())
                    .setProducerEpoch(id.producerEpoch())
                    .setCommitted(client.random().nextBoolean());
            produce(
                MemoryRecords.withTransactionalRecords(
                    Compression.NONE, id.producerId(), id.producerEpoch(), 0, records()),
                TRANSACTIONAL_ID,
                () ->
                    client.later(
                        () -> coordinator.send(ApiKeys.END_TXN, end, TIMEOUT_NANOS, _ -> next())));
          }
        });
  }

  private SimpleRecord[] records() {
    return ShareRequests.records(
        Stream.generate(() -> "job-" + jobs++).limit(client.random().nextInt(1, 8)).toList(),
        clock.wallMs());
  }

  private void produce(MemoryRecords records, @Nullable String transactionalId, Runnable then) {
    var partition =
        new TopicPartition(ShareRequests.JOBS, client.random().nextInt(QueueWork.PARTITIONS));
    int leader = client.leader(partition);
    if (leader < 0) {
      next();
      return;
    }
    // With acks=1 the log often ends above the high watermark.
    short acks = (short) (transactionalId == null ? 1 : -1);
    client
        .broker(leader)
        .send(
            ApiKeys.PRODUCE,
            Requests.produce(client, partition, records)
                .setAcks(acks)
                .setTimeoutMs(TIMEOUT_MS)
                .setTransactionalId(transactionalId),
            _ -> then.run());
  }

  void stop() {
    stopping = true;
  }

  boolean isStopped() {
    return stopped;
  }
}
