package io.millrace.simulation.client.reader;

import io.millrace.runtime.World;
import io.millrace.simulation.audit.ChecksumsHold;
import io.millrace.simulation.audit.EveryRequestAnswered;
import io.millrace.simulation.audit.HeaderCoversRecords;
import io.millrace.simulation.audit.LatestIsKnown;
import io.millrace.simulation.audit.StableIsCommitted;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.Requests;
import io.millrace.simulation.client.SimulatedClient;
import io.millrace.simulation.client.WireClient;
import io.millrace.simulation.model.ClientHistory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.clients.FetchSessionHandler;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.utils.internals.LogContext;
import org.jspecify.annotations.Nullable;

/// A consumer of all partitions of a topic, without a group. It has one incremental fetch session
/// and one request at a time for each leader, built by Kafka's own `FetchSessionHandler`. Now and
/// then it seeks back, or to the end. After a trim it continues at the new log start. Once stopped,
/// it reads up to the last committed record.
public final class PartitionReader implements SimulatedClient {
  private static final long SEEK_NANOS = 1_500_000_000L;

  private static final int MAX_WAIT_MS = 300;
  private static final int MAX_BYTES = 64 * 1024;
  private static final int PARTITION_BYTES = 4 * 1024;
  private static final long LEAST_PAUSE_NANOS = 20_000_000L;
  private static final int PAUSE_NANOS = 60_000_000;

  private final ClusterClient cluster;
  private final String topic;
  private final ReadRules rules;
  private final IsolationLevel isolation;
  private final Map<TopicPartition, Position> positions = new TreeMap<>(Requests.BY_NAME);
  private final Map<Integer, FetchSessionHandler> sessions = new TreeMap<>();
  private final Set<Integer> busy = new TreeSet<>();

  /// Of the leaders that were asked last.
  private final Map<TopicPartition, Integer> epochs = new HashMap<>();

  private boolean refreshing;
  private boolean stopping;
  private boolean idle;

  private long assignments;

  /// Where a partition is read.
  private static final class Position {
    final long assignment;
    long next;

    /// The leader is asked where the log begins, or ends.
    boolean seeking;

    Position(long assignment, long next) {
      this.assignment = assignment;
      this.next = next;
    }
  }

  /// What a fetch asked of a partition.
  ///
  /// @param offset from where on; the position may be another when the answer comes, since a new
  ///   leader is asked while the old one's answer is still on its way
  /// @param floor what was deleted for good when it left
  /// @param committedEnd what was known to be committed when it left
  private record Asked(long assignment, long offset, long floor, long committedEnd) {}

  public PartitionReader(
      World world, List<String> bootstrap, String name, String topic, ReadRules rules) {
    this.cluster = new ClusterClient(world, world.loops().getLast(), name, bootstrap);
    this.topic = topic;
    this.rules = rules;
    this.isolation =
        cluster.random().nextBoolean()
            ? IsolationLevel.READ_UNCOMMITTED
            : IsolationLevel.READ_COMMITTED;
  }

  @Override
  public void start() {
    cluster.loop().execute(() -> cluster.awaitTopic(topic, this::begin));
  }

  private void begin() {
    for (int index = 0; index < cluster.partitions(topic); index++) {
      positions.put(new TopicPartition(topic, index), new Position(++assignments, 0));
    }
    run();
    cluster.loop().schedule(SEEK_NANOS, this::seekAtRandom);
  }

  @Override
  public void stop() {
    stopping = true;
  }

  @Override
  public boolean isIdle() {
    return idle;
  }

  private void seekAtRandom() {
    if (stopping) {
      return;
    }
    var partition = new TopicPartition(topic, cluster.random().nextInt(positions.size()));
    long next = Requests.present(positions.get(partition)).next;
    positions.put(partition, new Position(++assignments, cluster.random().nextLong(next + 1)));
    if (cluster.random().nextInt(4) == 0) {
      seek(partition, ListOffsetsRequest.LATEST_TIMESTAMP);
    }
    cluster.loop().schedule(SEEK_NANOS, this::seekAtRandom);
  }

  @Override
  public String toString() {
    return cluster.name() + " at " + positions.values().stream().map(it -> it.next).toList();
  }

  private void run() {
    idle =
        stopping
            && positions.entrySet().stream()
                .allMatch(it -> it.getValue().next >= rules.reads().committedEnd(it.getKey()));
    if (idle) {
      return;
    }
    Map<Integer, List<TopicPartition>> byLeader = new TreeMap<>();
    boolean missing = false;
    for (TopicPartition partition : positions.keySet()) {
      int leader = cluster.leader(partition);
      if (leader < 0) {
        missing = true;
      } else if (!Requests.present(positions.get(partition)).seeking) {
        int epoch = cluster.leaderEpoch(partition);
        if (!Objects.equals(epochs.put(partition, epoch), epoch)) {
          askForBounds(partition, leader, epoch);
        }
        byLeader.computeIfAbsent(leader, _ -> new ArrayList<>()).add(partition);
      }
    }
    if (missing) {
      refresh();
    }
    byLeader.forEach((leader, partitions) -> {
      if (busy.add(leader)) {
        fetch(leader, partitions);
      }
    });
    cluster.loop().schedule(LEAST_PAUSE_NANOS + cluster.random().nextInt(PAUSE_NANOS), this::run);
  }

  /// Asks a new leader at once where its log starts, and what it knows to be committed.
  private void askForBounds(TopicPartition partition, int leader, int epoch) {
    long floor = floor(partition);
    if (floor > 0) {
      cluster
          .at(leader, partition)
          .offset(
              epoch,
              ListOffsetsRequest.EARLIEST_TIMESTAMP,
              isolation,
              found -> {
                if (found.errorCode() == Errors.NONE.code()) {
                  rules.reads().checkServed(partition, found.offset(), floor);
                }
              });
    }
    long known = rules.committedEnd(partition, epoch);
    cluster
        .at(leader, partition)
        .offset(
            epoch,
            ListOffsetsRequest.LATEST_TIMESTAMP,
            isolation,
            found -> {
              if (found.errorCode() == Errors.NONE.code()) {
                LatestIsKnown.check(cluster.name(), partition, known, found.offset());
              }
            });
  }

  private void refresh() {
    if (!refreshing) {
      refreshing = true;
      cluster.refresh(List.of(topic), _ -> refreshing = false);
    }
  }

  private void fetch(int leader, List<TopicPartition> partitions) {
    FetchSessionHandler session =
        sessions.computeIfAbsent(
            leader, id -> new FetchSessionHandler(new LogContext(cluster.name()), id));
    FetchSessionHandler.Builder builder = session.newBuilder(partitions.size(), false);
    Map<TopicPartition, Asked> asked = new LinkedHashMap<>();
    for (TopicPartition partition : partitions) {
      Position position = Requests.present(positions.get(partition));
      long known = rules.committedEnd(partition, cluster.leaderEpoch(partition));
      asked.put(partition, new Asked(position.assignment, position.next, floor(partition), known));
      builder.add(
          partition,
          new FetchRequest.PartitionData(
              cluster.topicId(partition.topic()),
              position.next,
              FetchRequest.INVALID_LOG_START_OFFSET,
              PARTITION_BYTES,
              Requests.epoch(cluster.leaderEpoch(partition))));
    }
    FetchSessionHandler.FetchRequestData data = builder.build();
    FetchRequestData request =
        FetchRequest.Builder.forConsumer(
                ApiKeys.FETCH.latestVersion(), MAX_WAIT_MS, 1, data.toSend())
            .metadata(data.metadata())
            .removed(data.toForget())
            .replaced(data.toReplace())
            .setMaxBytes(MAX_BYTES)
            .isolationLevel(isolation)
            .build(ApiKeys.FETCH.latestVersion())
            .data();
    WireClient broker = cluster.broker(leader);
    broker.send(
        ApiKeys.FETCH,
        request,
        answer -> {
          busy.remove(leader);
          FetchResponseData fetched =
              answer instanceof FetchResponseData response ? response : null;
          if (fetched != null) {
            judgeWait(leader, asked, fetched, broker.waitedNanos());
          }
          onAnswer(session, asked, fetched);
        });
  }

  /// Whether it came when there was something to tell.
  private void judgeWait(
      int leader, Map<TopicPartition, Asked> asked, FetchResponseData answer, long waitedNanos) {
    for (FetchResponseData.FetchableTopicResponse of : answer.responses()) {
      String name = cluster.topicName(of.topicId());
      for (FetchResponseData.PartitionData data : of.partitions()) {
        TopicPartition partition = new TopicPartition(String.valueOf(name), data.partitionIndex());
        Asked one = asked.get(partition);
        if (one != null && data.records() != null && data.records().sizeInBytes() > 0) {
          rules.soon().fetched(cluster.name(), leader, partition, one.offset(), waitedNanos);
        }
      }
    }
  }

  private void onAnswer(
      FetchSessionHandler session,
      Map<TopicPartition, Asked> asked,
      @Nullable FetchResponseData answer) {
    if (answer == null) {
      session.handleError(new java.io.IOException("connection lost"));
      refresh();
      return;
    }
    if (!session.handleResponse(FetchResponse.of(answer), ApiKeys.FETCH.latestVersion())) {
      refresh();
      return;
    }
    for (FetchResponseData.FetchableTopicResponse of : answer.responses()) {
      String name = cluster.topicName(of.topicId());
      for (FetchResponseData.PartitionData data : of.partitions()) {
        if (name != null) {
          TopicPartition partition = new TopicPartition(name, data.partitionIndex());
          Position position = positions.get(partition);
          // A seek in between makes the answer one to another question.
          Asked one = asked.get(partition);
          if (position != null && one != null && one.assignment() == position.assignment) {
            onPartition(partition, position, one, data);
          }
        }
      }
    }
  }

  private void onPartition(
      TopicPartition partition,
      Position position,
      Asked asked,
      FetchResponseData.PartitionData data) {
    Errors error = Errors.forCode(data.errorCode());
    switch (error) {
      case NONE -> {
        LatestIsKnown.check(cluster.name(), partition, asked.committedEnd(), data.highWatermark());
        read(partition, position, asked.floor(), data);
        if (isolation == IsolationLevel.READ_COMMITTED) {
          StableIsCommitted.check(cluster.name(), partition, data);
        }
      }
      case OFFSET_OUT_OF_RANGE -> {
        rules.onAbsent(cluster.name(), partition, asked.offset());
        if (asked.offset() == position.next) {
          seek(partition, ListOffsetsRequest.EARLIEST_TIMESTAMP);
        } else {
          refresh();
        }
      }
      case CORRUPT_MESSAGE, UNKNOWN_SERVER_ERROR -> {
        if (!rules.mayBeCorrupt().getAsBoolean()) {
          throw EveryRequestAnswered.refused(cluster.name(), error + " for " + partition);
        }
        refresh();
      }
      default -> refresh();
    }
  }

  private long floor(TopicPartition partition) {
    return rules.trimmedBelow(partition, cluster.leaderEpoch(partition));
  }

  /// Asks the leader where the log begins, or what may be read ends, and goes on there.
  private void seek(TopicPartition partition, long timestamp) {
    Position position = Requests.present(positions.get(partition));
    position.seeking = true;
    seek(partition, position, timestamp);
  }

  private void seek(TopicPartition partition, Position position, long timestamp) {
    int leader = cluster.leader(partition);
    if (isIdle() || positions.get(partition) != position) {
      return;
    }
    if (leader < 0) {
      refresh();
      cluster.later(() -> seek(partition, position, timestamp));
      return;
    }
    long floor = floor(partition);
    long known = rules.committedEnd(partition, cluster.leaderEpoch(partition));
    cluster
        .at(leader, partition)
        .offset(
            cluster.leaderEpoch(partition),
            timestamp,
            isolation,
            found -> {
              if (found.errorCode() != Errors.NONE.code()) {
                refresh();
                cluster.later(() -> seek(partition, position, timestamp));
                return;
              }
              if (timestamp == ListOffsetsRequest.EARLIEST_TIMESTAMP) {
                rules.reads().checkServed(partition, found.offset(), floor);
                if (found.offset() > 0) {
                  rules.onAbsent(cluster.name(), partition, found.offset() - 1);
                }
                position.next = Math.max(position.next, found.offset());
              } else {
                LatestIsKnown.check(cluster.name(), partition, known, found.offset());
                position.next = found.offset();
              }
              position.seeking = false;
            });
  }

  private void read(
      TopicPartition partition,
      Position position,
      long floor,
      FetchResponseData.PartitionData data) {
    if (data.records() == null) {
      return;
    }
    Iterator<? extends RecordBatch> batches = ((Records) data.records()).batches().iterator();
    for (RecordBatch batch = sound(batches, partition);
        batch != null;
        batch = sound(batches, partition)) {
      for (Record record : batch) {
        if (record.offset() < position.next) {
          continue;
        }
        if (record.offset() > position.next) {
          rules.onAbsent(cluster.name(), partition, record.offset() - 1);
        }
        HeaderCoversRecords.check(partition, batch, record);
        rules.reads().checkServed(partition, record.offset(), floor);
        rules.reads().onRead(partition, record.offset(), ClientHistory.valueOf(record));
        position.next = record.offset() + 1;
      }
    }
  }

  /// The next batch; null at the end, and at one that is damaged where that may be.
  private @Nullable RecordBatch sound(
      Iterator<? extends RecordBatch> batches, TopicPartition partition) {
    try {
      RecordBatch batch = batches.hasNext() ? batches.next() : null;
      if (batch != null) {
        batch.ensureValid();
      }
      return batch;
    } catch (CorruptRecordException | InvalidRecordException e) {
      if (rules.mayBeCorrupt().getAsBoolean()) {
        return null;
      }
      throw ChecksumsHold.broken(cluster.name(), partition, e);
    }
  }
}
