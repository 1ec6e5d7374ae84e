package io.millrace.simulation.client.producer;

import io.millrace.runtime.Clock;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.World;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.Requests;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;

/// Writes a record to one partition every ten milliseconds with `acks=all`, as impatient as a Java
/// producer with a retry back-off of 20 ms, and measures the longest time between two
/// acknowledgements. What a broker hints of a new leader (KIP-951) it follows at once. Lives on one
/// loop.
public final class SteadyClient {

  private static final long EVERY_NANOS = 10_000_000L;
  private static final long BACKOFF_NANOS = 20_000_000L;
  private static final int MAX_IN_FLIGHT = 5;
  private static final int TIMEOUT_MS = 1_000;

  private final EventLoop loop;
  private final Clock clock;
  private final ClusterClient cluster;
  private final TopicPartition partition;
  private final Queue<Integer> waiting = new PriorityQueue<>();
  private final NavigableSet<Integer> unacknowledged = new TreeSet<>();
  private boolean idempotent;
  private long producerId = RecordBatch.NO_PRODUCER_ID;
  private int timeoutMs = TIMEOUT_MS;
  private int valueBytes = Integer.BYTES;
  private short acks = -1;
  private final Set<Long> offsets = new HashSet<>();
  private int reusedOffsets;
  private int inFlight;
  private int made;
  private boolean refreshing;
  private boolean stopped;
  private long lastAckNanos;
  private long longestNanos;
  private long lastOffset = -1;
  private String last = "";
  private String atLongest = "";

  /// @param patienceMs after which a connection that does not answer is given up
  public SteadyClient(
      World world, List<String> bootstrap, String topic, int partition, int patienceMs) {
    this.loop = world.loops().getFirst();
    this.clock = world.clock();
    this.cluster = new ClusterClient(world, loop, "steady-" + partition, bootstrap, patienceMs);
    this.partition = new TopicPartition(topic, partition);
  }

  /// How long a broker may wait for replication.
  public void timeoutMs(int ms) {
    timeoutMs = ms;
  }

  public void valueBytes(int bytes) {
    valueBytes = bytes;
  }

  /// Numbers its batches, and so lets its leader keep the short session.
  public void idempotent() {
    idempotent = true;
  }

  public void acksOne() {
    acks = 1;
  }

  public void acksZero() {
    acks = 0;
  }

  /// Makes no further records.
  ///
  /// @return how many it has made
  public int stop() {
    stopped = true;
    return made;
  }

  public void start() {
    lastAckNanos = clock.nanos();
    loop.execute(idempotent ? this::requestProducerId : this::tick);
  }

  /// The longest gap since the last [#forgetGaps], the open one included, in nanoseconds.
  public long longestGap() {
    return Math.max(longestNanos, clock.nanos() - lastAckNanos);
  }

  /// The highest offset that was acknowledged, -1 for none.
  public long lastOffset() {
    return lastOffset;
  }

  /// With [#acksOne], the records whose offsets were acknowledged again for other records.
  public int lostRecords() {
    return reusedOffsets;
  }

  public TopicPartition partition() {
    return partition;
  }

  /// Begins anew; a gap that is open counts in full.
  public void forgetGaps() {
    longestNanos = 0;
    atLongest = "";
  }

  /// What the brokers said during the longest gap.
  public String story() {
    return partition + " " + atLongest;
  }

  private void requestProducerId() {
    BatchWriter.identify(
        cluster,
        identity -> {
          producerId = identity.producerId();
          tick();
        });
  }

  private void tick() {
    if (!stopped) {
      waiting.add(made++);
    }
    drain();
    loop.schedule(EVERY_NANOS, this::tick);
  }

  private void drain() {
    int leader = cluster.leader(partition);
    if (leader < 0) {
      refresh();
      return;
    }
    while (inFlight < MAX_IN_FLIGHT && !waiting.isEmpty() && isInWindow(waiting.element())) {
      if (acks != 0) {
        send(leader, waiting.remove());
      } else if (cluster
          .broker(leader)
          .sendUnanswered(ApiKeys.PRODUCE, request(waiting.element()))) {
        waiting.remove();
      } else {
        // Any request opens a connection. A closed one is the only sign of another leader.
        refresh();
        cluster
            .broker(leader)
            .send(ApiKeys.METADATA, Requests.metadata(partition.topic()), _ -> {});
        return;
      }
    }
  }

  /// A broker recognizes only the last five batches of a producer.
  private boolean isInWindow(int number) {
    return !idempotent
        || unacknowledged.isEmpty()
        || number < unacknowledged.first() + MAX_IN_FLIGHT;
  }

  private ProduceRequestData request(int number) {
    return Requests.produce(cluster, partition, record(number))
        .setAcks(acks)
        .setTimeoutMs(timeoutMs);
  }

  private void send(int leader, int number) {
    inFlight++;
    unacknowledged.add(number);
    cluster
        .broker(leader)
        .send(
            ApiKeys.PRODUCE,
            request(number),
            answer -> {
              inFlight--;
              onAnswer(leader, number, answer instanceof ProduceResponseData data ? data : null);
            });
  }

  private MemoryRecords record(int number) {
    var record =
        new SimpleRecord(clock.wallMs(), ByteBuffer.allocate(valueBytes).putInt(0, number).array());
    return idempotent
        ? MemoryRecords.withIdempotentRecords(
            Compression.NONE, producerId, (short) 0, number, record)
        : MemoryRecords.withRecords(Compression.NONE, record);
  }

  private void onAnswer(int leader, int number, @Nullable ProduceResponseData answer) {
    ProduceResponseData.PartitionProduceResponse result =
        answer == null
            ? null
            : answer.responses().iterator().next().partitionResponses().getFirst();
    if (result != null && result.errorCode() == Errors.NONE.code()) {
      lastOffset = Math.max(lastOffset, result.baseOffset());
      if (acks == 1 && !offsets.add(result.baseOffset())) {
        reusedOffsets++;
      }
      unacknowledged.remove(number);
      onAcknowledged();
      drain();
      return;
    }
    last +=
        String.format(
            " [%d us after the last: %s of %d]",
            (clock.nanos() - lastAckNanos) / 1_000,
            result == null ? "no answer" : Errors.forCode(result.errorCode()),
            leader);
    waiting.add(number);
    if (answer != null && result != null && result.currentLeader().leaderId() >= 0) {
      answer
          .nodeEndpoints()
          .forEach(node -> cluster.learnBroker(node.nodeId(), node.host(), node.port()));
      cluster.learnLeader(
          partition, result.currentLeader().leaderId(), result.currentLeader().leaderEpoch());
      drain();
    } else {
      refresh();
    }
  }

  private void onAcknowledged() {
    long now = clock.nanos();
    if (now - lastAckNanos > longestNanos) {
      longestNanos = now - lastAckNanos;
      atLongest = last;
    }
    last = "";
    lastAckNanos = now;
  }

  private void refresh() {
    if (!refreshing) {
      refreshing = true;
      loop.schedule(
          BACKOFF_NANOS,
          () ->
              cluster.refresh(
                  List.of(partition.topic()),
                  _ -> {
                    refreshing = false;
                    drain();
                  }));
    }
  }
}
