package io.millrace.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.group.InitialOffsets;
import io.millrace.coordination.group.InitialOffsets.Growth;
import io.millrace.coordination.group.InitialOffsets.Reader;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The group `shop` commits `orders`, and subscribes to `notices` too.
class InitialOffsetsTest {
  private static final String GROUP = "shop";
  private static final List<String> TOPICS = List.of("orders", "notices");
  private static final Uuid NOTICES = new Uuid(8, 0);
  private static final int ADDED = 100;

  private final TestCluster cluster = new TestCluster().start();
  private final GroupClient client = new GroupClient(cluster);

  private enum Protocol {
    CLASSIC,
    CONSUMER,
    PATTERN,
    STREAMS
  }

  InitialOffsetsTest() {
    cluster.addTopic("notices", NOTICES, 1);
    assertThat(client.now(client.commit(GROUP, 0, 7))).isEqualTo(Errors.NONE);
  }

  @ParameterizedTest
  @EnumSource
  void onlyTheFirstOwnerStartsAtZeroInATopicThatIsNotCommitted(Protocol protocol) {
    join(protocol, 1);
    client.now(prepare("notices", "orders"));
    assertThat(offset("notices", ADDED)).as("a monitoring tool").isZero();

    join(protocol, 2);
    assertThat(offset("notices", 0)).isEqualTo(-1);
    assertThat(offset("notices", ADDED)).as("the first owner").isZero();
    assertThat(offset("notices", ADDED)).as("its retry").isZero();

    join(protocol, 3);
    assertThat(offset("notices", ADDED)).as("the next owner").isEqualTo(-1);
    assertThat(offset("notices", ADDED - 1)).as("a partition without an owner so far").isZero();
    assertThat(offset("orders", ADDED)).isZero();
  }

  @ParameterizedTest
  @EnumSource
  void onlyACommittedTopicGetsStoredOffsets(Protocol protocol) {
    join(protocol, 1);
    client.now(prepare("notices", "orders"));

    cluster.stop().start().advance(100);

    assertThat(offset("notices", ADDED)).isEqualTo(-1);
    assertThat(offset("orders", ADDED)).isZero();
  }

  @Test
  void aGroupThatChangesItsAssignorDelaysNothing() {
    var _ = client.join(GROUP, "", "first", TOPICS, "range", "sticky");
    cluster.advance(3_100);
    var _ = client.join(GROUP, "", "second", TOPICS, "sticky");
    cluster.advance(100);
    assertThat(client.groups()).containsExactly("shop classic PreparingRebalance");

    client.now(prepare("payments", "notices", "orders"));

    assertThat(offset("payments", ADDED)).isEqualTo(-1);
    assertThat(offset("notices", ADDED)).isZero();
    assertThat(offset("orders", ADDED)).isZero();
  }

  @Test
  void concurrentRequestsFindOnlyTheReadersOfTheirTopics() {
    join(Protocol.CONSUMER, 1);
    var found = Stream.of("payments", "orders", "missing", "orders").map(this::readers).toList();

    assertThat(found.stream().map(it -> client.now(it).size())).containsExactly(0, 1, 0, 1);
  }

  private int shard() {
    return cluster.host().service().partitionFor(GROUP);
  }

  private CompletableFuture<List<Reader>> readers(String... topics) {
    List<Growth> growths =
        Stream.of(topics).map(it -> new Growth(it, Integer.MAX_VALUE, ADDED + 1)).toList();
    return cluster.host().initialOffsets().findReaders(shard(), growths);
  }

  private CompletableFuture<Void> prepare(String... topics) {
    InitialOffsets offsets = cluster.host().initialOffsets();
    return readers(topics).thenCompose(it -> offsets.commit(shard(), it.iterator(), false));
  }

  /// Adds a member, which starts a rebalance.
  private void join(Protocol protocol, int number) {
    String member = GroupClient.memberId(number);
    switch (protocol) {
      case CLASSIC -> {
        var _ = client.join(GROUP, "", member, TOPICS, "range");
      }
      case CONSUMER -> send(consumerJoin(member).setSubscribedTopicNames(TOPICS));
      case PATTERN -> send(consumerJoin(member).setSubscribedTopicRegex("orders|not.*"));
      case STREAMS -> {
        var context = client.context(ApiKeys.STREAMS_GROUP_HEARTBEAT);
        var joined = cluster.host().service().streamsGroupHeartbeat(context, streamsJoin(member));
        assertThat(client.now(joined).data().errorCode()).isZero();
      }
    }
    cluster.advance(number == 1 ? 3_100 : 100);
  }

  private void send(ConsumerGroupHeartbeatRequestData request) {
    var context = client.context(ApiKeys.CONSUMER_GROUP_HEARTBEAT);
    var joined = cluster.host().service().consumerGroupHeartbeat(context, request);
    assertThat(client.now(joined).errorCode()).isZero();
  }

  private static ConsumerGroupHeartbeatRequestData consumerJoin(String member) {
    return new ConsumerGroupHeartbeatRequestData()
        .setGroupId(GROUP)
        .setMemberId(member)
        .setRebalanceTimeoutMs(5_000)
        .setTopicPartitions(List.of());
  }

  private static StreamsGroupHeartbeatRequestData streamsJoin(String member) {
    var input =
        new StreamsGroupHeartbeatRequestData.Subtopology()
            .setSubtopologyId("0")
            .setSourceTopics(TOPICS);
    return new StreamsGroupHeartbeatRequestData()
        .setGroupId(GROUP)
        .setMemberId(member)
        .setProcessId(member)
        .setRebalanceTimeoutMs(5_000)
        .setActiveTasks(List.of())
        .setStandbyTasks(List.of())
        .setWarmupTasks(List.of())
        .setTopology(
            new StreamsGroupHeartbeatRequestData.Topology().setSubtopologies(List.of(input)));
  }

  private long offset(String topic, int partition) {
    var request =
        new OffsetFetchRequestGroup()
            .setGroupId(GROUP)
            .setTopics(
                List.of(
                    new OffsetFetchRequestTopics()
                        .setName(topic)
                        .setPartitionIndexes(List.of(partition))));
    var response =
        client.now(
            cluster
                .host()
                .service()
                .fetchOffsets(client.context(ApiKeys.OFFSET_FETCH), request, true));
    return response.topics().getFirst().partitions().getFirst().committedOffset();
  }
}
