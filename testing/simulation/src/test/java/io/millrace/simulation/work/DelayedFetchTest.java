package io.millrace.simulation.work;

import static io.millrace.simulation.work.MeteredCluster.MILLISECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.simulation.InRunLoader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// When a broker responds to Fetch, and with what, while subscriptions stand between requests.
@ExtendWith(InRunLoader.class)
class DelayedFetchTest {

  /// A little less than one of [Producer]'s batches.
  private static final int BATCH_BYTES = 1_050;

  private final List<FetchResponseData> responses = new ArrayList<>();
  private MeteredCluster cluster;
  private List<TopicIdPartition> partitions;
  private Producer producer;
  private Client producerConnection;
  private Client consumer;

  private void start() {
    cluster = new MeteredCluster(3, 2, MILLISECOND / 10, Map.of());
    partitions = cluster.createOnFirstBroker("orders", 3);
    producer = new Producer(cluster, 1);
    producerConnection = cluster.connect(1);
    consumer = cluster.connect(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void minBytesAddsUpOverPartitionsAndWakeUps(boolean session) {
    start();
    send(afterFirstFetch(session).setMinBytes(3 * BATCH_BYTES));

    produce(2);
    produce(0);
    assertThat(responses).isEmpty();
    produce(2);
    assertThat(batches()).isEqualTo(session ? List.of("0:1", "2:2") : List.of("0:1", "1:0", "2:2"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theDeadlineReturnsWhatIsThere(boolean session) {
    start();
    send(afterFirstFetch(session).setMinBytes(1 << 20).setMaxWaitMs(1_000));
    cluster.runFor(900 * MILLISECOND);
    produce(1);
    assertThat(responses).isEmpty();

    cluster.runFor(100 * MILLISECOND);
    assertThat(batches()).contains("1:1");
  }

  @Test
  void eachRequestOfAConnectionHasItsOwnDeadline() {
    start();
    send(request(0, 0, 0).setMaxWaitMs(1_000));
    cluster.runFor(500 * MILLISECOND);
    produce(0);
    assertThat(batches()).containsExactly("0:1", "1:0", "2:0");

    for (int waitMs : new int[] {100, 2_000}) {
      send(request(1, 0, 0).setMaxWaitMs(waitMs));
      cluster.runFor((waitMs - 10) * MILLISECOND);
      assertThat(responses).isEmpty();
      cluster.runFor(20 * MILLISECOND);
      assertThat(batches()).containsExactly("0:0", "1:0", "2:0");
    }
  }

  @Test
  void withoutASessionEachRequestSetsTheOrderAndTheOffsets() {
    start();
    IntStream.range(0, 3).forEach(this::produce);
    send(request(0, 0, 0).setMaxBytes(1));
    assertThat(batches()).containsExactly("0:1", "1:0", "2:0");

    FetchRequestData reversed = request(0, 0, 1).setMaxBytes(1);
    FetchTopic topic = reversed.topics().getFirst();
    topic.setPartitions(topic.partitions().reversed());
    send(reversed);
    assertThat(batches()).containsExactly("2:0", "1:1", "0:0");
  }

  @Test
  void aSessionServesItsPartitionsInTurnAtTheByteLimit() {
    start();
    FetchRequestData next = afterFirstFetch(true).setMaxBytes(1);
    IntStream.of(2, 1, 0, 0).forEach(this::produce);

    List<String> served = new ArrayList<>();
    for (int epoch = 1; epoch <= 4; epoch++) {
      send(next.duplicate().setSessionEpoch(epoch));
      batches().stream().filter(it -> it.endsWith(":1")).forEach(served::add);
    }
    assertThat(served).containsExactly("0:1", "1:1", "2:1", "0:1");
  }

  /// A follower without consumers gets a high watermark after 20 ms.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFollowerCompletesAFetchWithoutATimerAlsoAfterItsConsumerHasPaused(boolean session) {
    start();
    consumer = cluster.connect(2);
    FetchRequestData next = afterFirstFetch(session);
    long offset = 0;
    int epoch = 1;
    // A subscription lapses after 64 changes that its reader has not taken.
    for (int skipped : new int[] {0, 0, 70, 0}) {
      for (int i = 0; i < skipped; i++, offset++) {
        produce(0);
      }
      send(
          request(offset++)
              .setSessionId(next.sessionId())
              .setSessionEpoch(session ? epoch++ : FetchMetadata.FINAL_EPOCH));
      assertThat(responses).isEmpty();
      produce(0);
      cluster.runFor(5 * MILLISECOND);
      assertThat(batches()).containsExactly("0:1");
    }
  }

  @Test
  void theDefaultSlotsDoNotLimitSessions() {
    start();
    FetchRequestData first = request(0).setMaxWaitMs(0).setSessionEpoch(0);
    for (int i = 0; i < 1_001; i++) {
      cluster.send(consumer, first, FetchResponseData.class, responses::add);
    }
    cluster.drain();

    assertThat(responses).hasSize(1_001).noneMatch(response -> response.sessionId() == 0);
  }

  /// Fetches all partitions once, and returns the request that follows.
  private FetchRequestData afterFirstFetch(boolean session) {
    int epoch = session ? FetchMetadata.INITIAL_EPOCH : FetchMetadata.FINAL_EPOCH;
    send(request(0, 0, 0).setMaxWaitMs(0).setSessionEpoch(epoch));
    int id = responses.removeFirst().sessionId();
    return session ? request().setSessionId(id).setSessionEpoch(1) : request(0, 0, 0);
  }

  private FetchRequestData request(long... offsets) {
    FetchTopic topic = new FetchTopic().setTopicId(partitions.getFirst().topicId());
    for (int i = 0; i < offsets.length; i++) {
      topic
          .partitions()
          .add(
              new FetchPartition()
                  .setPartition(i)
                  .setFetchOffset(offsets[i])
                  .setPartitionMaxBytes(1 << 20));
    }
    return new FetchRequestData().setMaxWaitMs(60_000).setMinBytes(1).setTopics(List.of(topic));
  }

  private void send(FetchRequestData request) {
    consumer.send(request, FetchResponseData.class, responses::add);
    cluster.runFor(5 * MILLISECOND);
  }

  private void produce(int partition) {
    producer.send(producerConnection, List.of(partitions.get(partition)));
    cluster.drain();
  }

  /// Takes the only response, as `partition:batches` in its order.
  private List<String> batches() {
    assertThat(responses).hasSize(1);
    List<String> found = new ArrayList<>();
    for (PartitionData partition : responses.removeFirst().responses().getFirst().partitions()) {
      int batches = FetchResponse.recordsSize(partition) / BATCH_BYTES;
      found.add(partition.partitionIndex() + ":" + batches);
    }
    return found;
  }
}
