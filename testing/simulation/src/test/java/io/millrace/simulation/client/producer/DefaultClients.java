package io.millrace.simulation.client.producer;

import io.millrace.runtime.Clock;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.World;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.Requests;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;

/// An idempotent producer and a consumer of one topic, which wait where Kafka's Java clients do
/// with their defaults. A request has all partitions that are ready for its broker. An error costs
/// 100 ms unless the leader epoch advances. The consumer has one fetch in flight per broker, and
/// first validates its position with each new leader. Lives on one loop.
public final class DefaultClients {
  private static final long LINGER_NANOS = 5_000_000L;
  private static final long BACKOFF_NANOS = 100_000_000L;
  private static final int FETCH_WAIT_MS = 500;

  /// The errors that a client has met without learning of a newer leader.
  public final List<String> backoffs = new ArrayList<>();

  private final EventLoop loop;
  private final Clock clock;
  private final String topic;
  private final Client producer;
  private final Client consumer;
  private long producerId;
  private long longestMs;

  /// One client's view of a partition.
  private static final class Position {
    final TopicPartition partition;

    /// The next sequence number or offset.
    int next;

    /// When the unacknowledged record was first sent; 0 if there is none.
    long sentMs;

    /// Whether its next record waits for the next tick, or for another request to its leader.
    boolean isLingering;

    boolean isBusy;
    int fetchingFrom = -1;
    int requestedEpoch;
    int validatedEpoch = -1;
    long retryNanos;

    Position(TopicPartition partition) {
      this.partition = partition;
    }
  }

  private final class Client {
    final ClusterClient cluster;
    final List<Position> positions;
    boolean isRefreshing;
    long refreshNanos;

    Client(ClusterClient cluster, int partitions) {
      this.cluster = cluster;
      positions =
          IntStream.range(0, partitions)
              .mapToObj(index -> new Position(new TopicPartition(topic, index)))
              .toList();
    }

    int epoch(Position it) {
      return cluster.leaderEpoch(it.partition);
    }

    /// By leader, those that wait for nothing.
    Map<Integer, List<Position>> ready(Predicate<Position> filter) {
      return positions.stream()
          .filter(it -> !it.isBusy && cluster.leader(it.partition) >= 0 && filter.test(it))
          .filter(it -> epoch(it) > it.requestedEpoch || clock.nanos() >= it.retryNanos)
          .collect(
              Collectors.groupingBy(
                  it -> cluster.leader(it.partition), TreeMap::new, Collectors.toList()));
    }

    void begin(Position it) {
      it.isBusy = true;
      it.requestedEpoch = epoch(it);
      it.retryNanos = 0;
    }

    void onError(Position it, ApiKeys api, int broker, Errors error) {
      it.retryNanos = clock.nanos() + BACKOFF_NANOS;
      if (epoch(it) == it.requestedEpoch) {
        backoffs.add(
            "%d us: %s of %s at broker %d: %s"
                .formatted(clock.nanos() / 1_000, api, it.partition, broker, error));
      }
      if (!isRefreshing) {
        isRefreshing = true;
        loop.schedule(Math.max(0, refreshNanos - clock.nanos()), this::refresh);
      }
    }

    /// Tries the next broker at once, since a Java client prefers one that is connected.
    private void refresh() {
      cluster.refresh(
          List.of(topic),
          isComplete -> {
            if (isComplete) {
              isRefreshing = false;
              refreshNanos = clock.nanos() + BACKOFF_NANOS;
              poll();
            } else {
              refresh();
            }
          });
    }
  }

  public DefaultClients(World world, List<String> bootstrap, String topic, int partitions) {
    loop = world.loops().getFirst();
    clock = world.clock();
    this.topic = topic;
    producer = new Client(new ClusterClient(world, loop, "producer", bootstrap), partitions);
    consumer = new Client(new ClusterClient(world, loop, "consumer", bootstrap), partitions);
  }

  public void start() {
    loop.execute(() ->
        BatchWriter.identify(
            producer.cluster,
            identity -> {
              producerId = identity.producerId();
              consumer.cluster.awaitTopic(
                  topic, () -> producer.cluster.awaitTopic(topic, this::tick));
            }));
  }

  /// The longest time since the last call from a record's first attempt to its acknowledgement, or
  /// to its arrival at the consumer.
  public long takeLongestMs() {
    long longest = longestMs;
    longestMs = 0;
    return longest;
  }

  private void tick() {
    producer.positions.forEach(it -> it.isLingering = false);
    poll();
    loop.schedule(LINGER_NANOS, this::tick);
  }

  private void poll() {
    producer.ready(_ -> true).forEach(this::produce);
    consumer.ready(it -> it.validatedEpoch != consumer.epoch(it)).forEach(this::validate);
    consumer.ready(it -> it.validatedEpoch == consumer.epoch(it)).forEach(this::fetch);
  }

  private void produce(int broker, List<Position> positions) {
    if (positions.stream().allMatch(it -> it.isLingering)) {
      return;
    }
    var data = new ProduceRequestData.TopicProduceData().setName(topic);
    for (Position it : positions) {
      producer.begin(it);
      it.isLingering = false;
      it.sentMs = it.sentMs == 0 ? clock.wallMs() : it.sentMs;
      var record = new SimpleRecord(it.sentMs, new byte[1]);
      data.partitionData()
          .add(
              new ProduceRequestData.PartitionProduceData()
                  .setIndex(it.partition.partition())
                  .setRecords(
                      MemoryRecords.withIdempotentRecords(
                          Compression.NONE, producerId, (short) 0, it.next, record)));
    }
    var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(1_000);
    request.topicData().add(data.setTopicId(producer.cluster.topicId(topic)));
    send(
        producer,
        broker,
        request,
        positions,
        response -> onProduced(broker, (ProduceResponseData) response));
  }

  private void onProduced(int broker, ProduceResponseData response) {
    response
        .nodeEndpoints()
        .forEach(node -> producer.cluster.learnBroker(node.nodeId(), node.host(), node.port()));
    for (var result : response.responses().iterator().next().partitionResponses()) {
      Position it = producer.positions.get(result.index());
      if (result.errorCode() == 0) {
        it.next++;
        longestMs = Math.max(longestMs, clock.wallMs() - it.sentMs);
        it.sentMs = 0;
        it.isLingering = true;
      } else {
        var hint = result.currentLeader();
        producer.cluster.learnLeader(it.partition, hint.leaderId(), hint.leaderEpoch());
        producer.onError(it, ApiKeys.PRODUCE, broker, Errors.forCode(result.errorCode()));
      }
    }
  }

  private void validate(int broker, List<Position> positions) {
    var data = new OffsetForLeaderEpochRequestData.OffsetForLeaderTopic().setTopic(topic);
    for (Position it : positions) {
      consumer.begin(it);
      data.partitions()
          .add(
              new OffsetForLeaderEpochRequestData.OffsetForLeaderPartition()
                  .setPartition(it.partition.partition())
                  .setCurrentLeaderEpoch(it.requestedEpoch)
                  .setLeaderEpoch(Math.max(0, it.validatedEpoch)));
    }
    var request = new OffsetForLeaderEpochRequestData().setReplicaId(-1);
    request.topics().add(data);
    send(
        consumer,
        broker,
        request,
        positions,
        response -> onValidated(broker, (OffsetForLeaderEpochResponseData) response));
  }

  private void onValidated(int broker, OffsetForLeaderEpochResponseData response) {
    for (var result : response.topics().find(topic).partitions()) {
      Position it = consumer.positions.get(result.partition());
      if (result.errorCode() == 0) {
        it.validatedEpoch = it.requestedEpoch;
      } else {
        Errors error = Errors.forCode(result.errorCode());
        consumer.onError(it, ApiKeys.OFFSET_FOR_LEADER_EPOCH, broker, error);
      }
    }
  }

  private void fetch(int broker, List<Position> positions) {
    if (consumer.positions.stream().anyMatch(it -> it.fetchingFrom == broker)) {
      return;
    }
    var data = new FetchRequestData.FetchTopic().setTopicId(consumer.cluster.topicId(topic));
    for (Position it : positions) {
      consumer.begin(it);
      it.fetchingFrom = broker;
      data.partitions()
          .add(
              new FetchRequestData.FetchPartition()
                  .setPartition(it.partition.partition())
                  .setCurrentLeaderEpoch(it.requestedEpoch)
                  .setFetchOffset(it.next)
                  .setPartitionMaxBytes(1 << 20));
    }
    var request = new FetchRequestData().setMaxWaitMs(FETCH_WAIT_MS).setMinBytes(1);
    send(
        consumer,
        broker,
        request.setTopics(List.of(data)),
        positions,
        response -> onFetched(broker, (FetchResponseData) response));
  }

  private void onFetched(int broker, FetchResponseData response) {
    response
        .nodeEndpoints()
        .forEach(node -> consumer.cluster.learnBroker(node.nodeId(), node.host(), node.port()));
    for (var result : response.responses().getFirst().partitions()) {
      Position it = consumer.positions.get(result.partitionIndex());
      if (result.errorCode() != 0) {
        var hint = result.currentLeader();
        consumer.cluster.learnLeader(it.partition, hint.leaderId(), hint.leaderEpoch());
        consumer.onError(it, ApiKeys.FETCH, broker, Errors.forCode(result.errorCode()));
      }
      for (RecordBatch batch : Requests.validBatches(result.records())) {
        it.next = (int) batch.nextOffset();
        longestMs = Math.max(longestMs, clock.wallMs() - batch.maxTimestamp());
      }
    }
  }

  private void send(
      Client client,
      int broker,
      ApiMessage request,
      List<Position> positions,
      Consumer<ApiMessage> onResponse) {
    ApiKeys api = ApiKeys.forId(request.apiKey());
    client
        .cluster
        .broker(broker)
        .send(
            api,
            request,
            response -> {
              for (Position it : positions) {
                it.isBusy = false;
                it.fetchingFrom = -1;
              }
              if (response == null) {
                positions.forEach(it -> client.onError(it, api, broker, Errors.NETWORK_EXCEPTION));
              } else {
                onResponse.accept(response);
              }
              poll();
            });
  }
}
