package io.millrace.simulation.client.producer;

import io.millrace.runtime.Clock;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.World;
import io.millrace.simulation.audit.EveryRequestAnswered;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.Requests;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;

/// Writes large records to a partition as fast as it is answered, whatever the answers say of
/// waiting. Every one has to succeed. Lives on one loop.
public final class BulkClient {

  public static final int RECORD_BYTES = 50_000;

  private static final String NAME = "bulk";
  private static final int IN_FLIGHT = 3;
  private static final int PATIENCE_MS = 30_000;

  private final EventLoop loop;
  private final Clock clock;
  private final ClusterClient cluster;
  private final TopicPartition partition;
  private final short acks;
  private int unsent;
  private int unanswered;
  private long throttledMs;

  public BulkClient(World world, List<String> bootstrap, TopicPartition partition, short acks) {
    this.loop = world.loops().getFirst();
    this.clock = world.clock();
    this.cluster = new ClusterClient(world, loop, NAME, bootstrap, PATIENCE_MS);
    this.partition = partition;
    this.acks = acks;
  }

  public void start(int records) {
    unsent = records;
    unanswered = records;
    loop.execute(() -> cluster.awaitTopic(partition.topic(), this::begin));
  }

  public boolean isDone() {
    return unanswered == 0;
  }

  /// The sum of what the answers said of waiting.
  public long throttledMs() {
    return throttledMs;
  }

  private void begin() {
    for (int i = 0; i < IN_FLIGHT; i++) {
      write();
    }
  }

  private void write() {
    if (unsent == 0) {
      return;
    }
    unsent--;
    MemoryRecords records =
        MemoryRecords.withRecords(
            Compression.NONE, new SimpleRecord(clock.wallMs(), new byte[RECORD_BYTES]));
    ProduceRequestData request = Requests.produce(cluster, partition, records);
    cluster
        .broker(cluster.leader(partition))
        .send(ApiKeys.PRODUCE, request.setAcks(acks).setTimeoutMs(PATIENCE_MS), this::onAnswer);
  }

  private void onAnswer(@Nullable ApiMessage answer) {
    if (!(answer instanceof ProduceResponseData data)) {
      throw EveryRequestAnswered.refused(NAME, "its connection was closed");
    }
    short error = data.responses().iterator().next().partitionResponses().getFirst().errorCode();
    if (error != Errors.NONE.code()) {
      throw EveryRequestAnswered.refused(NAME, Errors.forCode(error).name());
    }
    throttledMs += data.throttleTimeMs();
    unanswered--;
    write();
  }
}
