package io.millrace.simulation.work;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntityData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntryData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.OpData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/// The work per request while one broker has N partitions, N producers and N consumers, for each N
/// of the arguments. All partitions have three replicas, and every client has a quota.
///
/// Each consumer has a connection, a fetch session, and a group with a committed offset. It reads
/// its own partition and the topic `broadcast`. One further consumer reads all partitions. Each
/// producer has a connection, and state in the partition that the measured requests write to.
final class ScaleLoad {

  /// A round of heartbeats spans several samples, and must fit into the discarded tenth.
  private static final int SAMPLES = 120;

  private static final int CONCURRENT_CLIENTS = 100;
  private static final int PARTITIONS_PER_TOPIC = 2_000;

  private final MeteredCluster cluster =
      new MeteredCluster(3, 2, 50_000, Map.of("offsets.topic.num.partitions", "1"));
  private final Client client = cluster.connect(1);
  private final TopicIdPartition broadcast = cluster.createOnFirstBroker("broadcast", 1).getFirst();
  private final TopicIdPartition quiet = cluster.createOnFirstBroker("quiet", 1).getFirst();
  private int clients;

  private ScaleLoad() {
    cluster.createOnFirstBroker("__consumer_offsets", 1);
    EntryData quota =
        new EntryData()
            .setEntity(List.of(new EntityData().setEntityType("client-id").setEntityName(null)))
            .setOps(
                List.of(
                    new OpData().setKey("producer_byte_rate").setValue(1e12),
                    new OpData().setKey("consumer_byte_rate").setValue(1e12)));
    cluster.call(
        client,
        new AlterClientQuotasRequestData().setEntries(List.of(quota)),
        AlterClientQuotasResponseData.class);
  }

  static void run(List<String> sizes) {
    ScaleLoad load = new ScaleLoad();
    sizes.forEach(size -> load.measure(Integer.parseInt(size)));
  }

  private void measure(int size) {
    List<TopicIdPartition> partitions = new ArrayList<>();
    while (partitions.size() < size) {
      String name = "events-" + size + "-" + partitions.size();
      partitions.addAll(cluster.createOnFirstBroker(name, Math.min(size, PARTITIONS_PER_TOPIC)));
    }
    List<TopicIdPartition> written = List.of(partitions.getFirst());
    new Reader(cluster, cluster.connect(1), partitions);
    for (int i = 0; clients < size; i++) {
      Client consumer = cluster.connect(1);
      cluster.send(consumer, commit(clients), OffsetCommitResponseData.class, _ -> {});
      new Reader(cluster, consumer, List.of(partitions.get(i), broadcast));
      new Producer(cluster, clients).send(cluster.connect(1), written);
      if (++clients % CONCURRENT_CLIENTS == 0) {
        cluster.drain();
      }
    }
    Producer producer = new Producer(cluster, 1_000_000 + size);
    long[] nextId = {2_000_000L * size};
    sample("produce", size, () -> producer.send(client, written));
    sample(
        "new-producer",
        size,
        () -> new Producer(cluster, nextId[0]++).send(cluster.connect(1), written));
    sample("new-consumer", size, () -> new Reader(cluster, cluster.connect(1), List.of(quiet)));
    request("commit", size, commit(0));
    request("list-offsets", size, listOffsets(written.getFirst()));
    request(
        "metadata",
        size,
        new MetadataRequestData()
            .setTopics(List.of(new MetadataRequestTopic().setName(quiet.topic()))));
    request("heartbeat", size, join("members-" + size));

    // One batch completes the fetches of all consumers. Their next ones take 10 µs each to handle.
    Runnable fanOut =
        () -> {
          producer.send(client, List.of(broadcast));
          cluster.drain();
          cluster.runFor(size * 10_000L);
        };
    new Samples("broadcast." + size, size).take(3, fanOut).printCheapest(1);
  }

  private void request(String name, int size, ApiMessage request) {
    sample(name, size, () -> cluster.send(client, request, ApiMessage.class, _ -> {}));
  }

  private void sample(String name, int size, Runnable request) {
    new Samples(name + "." + size, 1)
        .take(
            SAMPLES,
            () -> {
              request.run();
              cluster.drain();
            })
        .print();
  }

  private OffsetCommitRequestData commit(int group) {
    OffsetCommitRequestTopic topic =
        new OffsetCommitRequestTopic()
            .setTopicId(broadcast.topicId())
            .setPartitions(List.of(new OffsetCommitRequestPartition()));
    return new OffsetCommitRequestData().setGroupId("group-" + group).setTopics(List.of(topic));
  }

  private static ListOffsetsRequestData listOffsets(TopicIdPartition partition) {
    ListOffsetsPartition latest =
        new ListOffsetsPartition()
            .setPartitionIndex(partition.partition())
            .setTimestamp(ListOffsetsRequest.LATEST_TIMESTAMP);
    return new ListOffsetsRequestData()
        .setReplicaId(ListOffsetsRequest.CONSUMER_REPLICA_ID)
        .setTopics(
            List.of(
                new ListOffsetsTopic().setName(partition.topic()).setPartitions(List.of(latest))));
  }

  /// Joins a group, and returns the member's next heartbeat.
  private ConsumerGroupHeartbeatRequestData join(String group) {
    var heartbeat = new ConsumerGroupHeartbeatRequestData().setGroupId(group).setMemberId("member");
    var join =
        heartbeat
            .duplicate()
            .setRebalanceTimeoutMs(60_000)
            .setSubscribedTopicNames(List.of(quiet.topic()))
            .setTopicPartitions(List.of());
    return heartbeat.setMemberEpoch(
        cluster.call(client, join, ConsumerGroupHeartbeatResponseData.class).memberEpoch());
  }
}
