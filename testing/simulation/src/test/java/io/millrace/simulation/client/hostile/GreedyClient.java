package io.millrace.simulation.client.hostile;

import io.millrace.runtime.Clock;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.World;
import io.millrace.simulation.audit.EveryRequestAnswered;
import io.millrace.simulation.audit.quota.QuotaHeld;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.Requests;
import io.millrace.simulation.client.admin.AdminRequests;
import java.util.List;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;

/// Gives itself a quota, then writes to a partition and reads it from its beginning as fast as it
/// is answered, whatever the answers say of waiting. Lives on one loop.
public final class GreedyClient {

  /// Bytes a second, of each kind.
  public static final long RATE = 50_000;

  private static final String NAME = "greedy";
  private static final int BATCH_BYTES = 20_000;
  private static final int FETCH_BYTES = 100_000;
  private static final int IN_FLIGHT = 3;

  /// It waits for as long as nodes do not read what it sends.
  private static final int PATIENCE_MS = 600_000;

  private static final int WAIT_MS = 500;

  private final EventLoop loop;
  private final Clock clock;
  private final ClusterClient cluster;
  private final TopicPartition partition;
  private long sinceNanos;
  private long produced;
  private long fetched;

  public GreedyClient(World world, List<String> bootstrap, String topic) {
    this.loop = world.loops().getFirst();
    this.clock = world.clock();
    this.cluster = new ClusterClient(world, loop, NAME, bootstrap, PATIENCE_MS);
    this.partition = new TopicPartition(topic, 0);
  }

  public void start() {
    loop.execute(() -> cluster.awaitTopic(partition.topic(), this::limit));
  }

  /// Bytes that were acknowledged.
  public long produced() {
    return produced;
  }

  /// Bytes of records that were read.
  public long fetched() {
    return fetched;
  }

  private void limit() {
    cluster.toAny(
        ApiKeys.ALTER_CLIENT_QUOTAS,
        AdminRequests.setQuota("client-id", NAME, RATE, "producer_byte_rate", "consumer_byte_rate"),
        answer -> {
          if (answer instanceof AlterClientQuotasResponseData data
              && data.entries().getFirst().errorCode() == Errors.NONE.code()) {
            // The leader may hear of the quota a little later than the client of its success.
            cluster.later(this::begin);
          } else {
            cluster.later(this::limit);
          }
        });
  }

  private void begin() {
    sinceNanos = clock.nanos();
    for (int i = 0; i < IN_FLIGHT; i++) {
      write();
    }
    read();
  }

  private void write() {
    MemoryRecords records =
        MemoryRecords.withRecords(
            Compression.NONE, new SimpleRecord(clock.wallMs(), new byte[BATCH_BYTES]));
    cluster
        .broker(cluster.leader(partition))
        .send(
            ApiKeys.PRODUCE,
            Requests.produce(cluster, partition, records).setAcks((short) 1).setTimeoutMs(WAIT_MS),
            answer -> {
              requireAnswer(answer);
              produced += records.sizeInBytes();
              check("bytes produced", produced, (long) IN_FLIGHT * BATCH_BYTES);
              write();
            });
  }

  private void read() {
    FetchRequestData request =
        Requests.fetch(cluster, partition, 0, FETCH_BYTES, WAIT_MS, IsolationLevel.READ_UNCOMMITTED)
            .setMaxBytes(FETCH_BYTES);
    cluster
        .coordinator(cluster.leader(partition))
        .send(
            ApiKeys.FETCH,
            request,
            answer -> {
              fetched += bytes((FetchResponseData) requireAnswer(answer));
              check("bytes fetched", fetched, FETCH_BYTES);
              read();
            });
  }

  private static long bytes(FetchResponseData answer) {
    long bytes = 0;
    for (FetchResponseData.FetchableTopicResponse topic : answer.responses()) {
      for (FetchResponseData.PartitionData data : topic.partitions()) {
        BaseRecords records = data.records();
        bytes += records == null ? 0 : records.sizeInBytes();
      }
    }
    return bytes;
  }

  private ApiMessage requireAnswer(@Nullable ApiMessage answer) {
    if (answer == null) {
      throw EveryRequestAnswered.refused(NAME, "its connection was closed");
    }
    return answer;
  }

  private void check(String what, long bytes, long inFlight) {
    QuotaHeld.check(what, bytes, RATE, clock.nanos() - sinceNanos, inFlight);
  }
}
