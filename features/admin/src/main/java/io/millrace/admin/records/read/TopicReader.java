package io.millrace.admin.records.read;

import io.millrace.admin.client.BrokerClient;
import io.millrace.admin.client.CallFailure;
import io.millrace.admin.client.ClusterClients;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.jspecify.annotations.Nullable;

/// Reads one topic for one call, on its thread.
public final class TopicReader implements AutoCloseable {

  /// A range of offsets in a partition.
  ///
  /// @param until the first one that is not read
  public record Range(int partition, long from, long until) {}

  private static final int FETCH_TIMEOUT_MS = 10_000;
  private static final int MOST_FRUITLESS = 20;
  private static final int PAUSE_MS = 100;
  private static final int ANSWER_BYTES = 4 << 20;
  private static final int PARTITION_BYTES = 1 << 20;

  private final ClusterClients clients;
  private final ReadPace pace;
  private final BrokerClient client;
  private TopicLayout layout;
  private long unreadable;

  private TopicReader(ClusterClients clients, ReadPace pace, TopicLayout layout) {
    this.clients = clients;
    this.pace = pace;
    this.layout = layout;
    this.client = new BrokerClient(clients.connection(), FETCH_TIMEOUT_MS);
  }

  /// @throws CallFailure where there is no such topic
  public static TopicReader open(ClusterClients clients, ReadPace pace, String topic)
      throws CallFailure, InterruptedException {
    return new TopicReader(clients, pace, TopicLayout.of(clients.admin(), topic));
  }

  /// A reader of another topic, with the same clients and pace.
  public TopicReader openOther(String topic) throws CallFailure, InterruptedException {
    return open(clients, pace, topic);
  }

  public TopicLayout layout() {
    return layout;
  }

  /// Batches so far that nobody can read.
  public long unreadable() {
    return unreadable;
  }

  /// Offsets of partitions, of those that have a leader.
  public Map<Integer, Long> offsets(Collection<Integer> partitions, OffsetSpec spec)
      throws CallFailure, InterruptedException {
    return layout.offsets(clients.admin(), partitions, spec);
  }

  /// Reads all ranges, each in order, by turns. Unreadable batches are only counted.
  ///
  /// @return partitions whose range could not be read to its end
  public Set<Integer> read(Collection<Range> ranges, Reach reach, RecordSink to)
      throws CallFailure, IOException, InterruptedException {
    return read(ranges, reach, to, _ -> unreadable++);
  }

  /// Reads a range for a result that must not lack a record.
  ///
  /// @throws CallFailure where one is missing; `to` may have got the others
  public void readWhole(Range range, Reach reach, RecordSink to)
      throws CallFailure, IOException, InterruptedException {
    List<UnreadableBatch> lacking = new ArrayList<>();
    if (!read(List.of(range), reach, to, lacking::add).isEmpty()) {
      throw CallFailure.unanswered(layout.topic(), range.partition());
    }
    if (!lacking.isEmpty()) {
      throw new CallFailure(
          409, lacking.getFirst().describe() + ". A search with p: and o: can leave it out");
    }
  }

  private Set<Integer> read(
      Collection<Range> ranges, Reach reach, RecordSink to, Consumer<UnreadableBatch> skipped)
      throws CallFailure, IOException, InterruptedException {
    // Those that got nothing stay in front: a broker gives at least one batch to the first.
    Map<Integer, Range> open = new LinkedHashMap<>();
    ranges.forEach(range -> open.put(range.partition(), range));
    open.values().removeIf(range -> range.from() >= range.until());
    for (int fruitless = 0; !open.isEmpty() && fruitless < MOST_FRUITLESS; ) {
      Map<Integer, Long> offsets = new LinkedHashMap<>();
      open.forEach((partition, range) -> offsets.put(partition, range.from()));
      boolean further = false;
      for (Chunk chunk : fetch(offsets, 0, IsolationLevel.READ_COMMITTED)) {
        Range range = open.get(chunk.partition());
        if (range == null) {
          continue;
        }
        Chunk.Result result = chunk.read(range.from(), range.until(), reach, to);
        result.unreadable().forEach(skipped);
        long next = Math.max(result.nextOffset(), chunk.logStartOffset());
        if (next > range.from()) {
          further = true;
          open.remove(range.partition());
          if (next < range.until()) {
            open.put(range.partition(), new Range(range.partition(), next, range.until()));
          }
        }
      }
      if (further) {
        fruitless = 0;
      } else {
        fruitless++;
        refresh();
      }
    }
    return Set.copyOf(open.keySet());
  }

  /// Looks for the leaders again, after a pause.
  public void refresh() throws CallFailure, InterruptedException {
    Thread.sleep(PAUSE_MS);
    layout = TopicLayout.of(clients.admin(), layout.topic());
  }

  /// One request to each leader.
  ///
  /// @param offsets where to read, by partition
  /// @param waitMs how long a broker may wait for records
  public List<Chunk> fetch(Map<Integer, Long> offsets, int waitMs, IsolationLevel isolation)
      throws CallFailure, IOException, InterruptedException {
    Map<Node, Map<TopicPartition, FetchRequest.PartitionData>> byLeader = new HashMap<>();
    offsets.forEach((partition, offset) -> {
      Node leader = layout.leaders().get(partition);
      if (leader != null) {
        byLeader
            .computeIfAbsent(leader, _ -> new LinkedHashMap<>())
            .put(
                new TopicPartition(layout.topic(), partition),
                new FetchRequest.PartitionData(
                    layout.id(), offset, -1, PARTITION_BYTES, Optional.empty()));
      }
    });
    Map<Node, FetchRequest.Builder> requests = new HashMap<>();
    byLeader.forEach((leader, partitions) ->
        requests.put(
            leader,
            FetchRequest.Builder.forConsumer(ApiKeys.FETCH.latestVersion(), waitMs, 1, partitions)
                .isolationLevel(isolation)
                .setMaxBytes(ANSWER_BYTES / byLeader.size())));
    List<Chunk> chunks = new ArrayList<>();
    long bytes = 0;
    for (FetchResponse answer : client.ask(requests, FetchResponse.class).values()) {
      for (var topic : answer.data().responses()) {
        for (FetchResponseData.PartitionData partition : topic.partitions()) {
          Chunk chunk = chunk(partition);
          if (chunk != null) {
            chunks.add(chunk);
            bytes += chunk.batches().remaining();
          }
        }
      }
    }
    pace.spent(bytes);
    return chunks;
  }

  private @Nullable Chunk chunk(FetchResponseData.PartitionData answer)
      throws CallFailure, InterruptedException {
    int partition = answer.partitionIndex();
    if (answer.errorCode() == Errors.OFFSET_OUT_OF_RANGE.code()) {
      // Deleted meanwhile: what is left begins there.
      Long start = offsets(List.of(partition), OffsetSpec.earliest()).get(partition);
      return start == null ? null : new Chunk(partition, ByteBuffer.allocate(0), null, start, -1);
    }
    if (answer.errorCode() == Errors.TOPIC_AUTHORIZATION_FAILED.code()) {
      throw CallFailure.forbidden("Read on the topic " + layout.topic());
    }
    if (answer.errorCode() != Errors.NONE.code()) {
      return null;
    }
    ByteBuffer batches =
        FetchResponse.recordsOrFail(answer) instanceof MemoryRecords records
            ? records.buffer()
            : ByteBuffer.allocate(0);
    return new Chunk(
        partition,
        batches,
        answer.abortedTransactions(),
        answer.logStartOffset(),
        answer.lastStableOffset());
  }

  @Override
  public void close() {
    client.close();
  }
}
