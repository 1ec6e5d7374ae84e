package io.millrace.simulation.work;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/// An idempotent producer with `acks=all`, whose batches have one record of 1 KB.
final class Producer {

  private static final byte[] VALUE = new byte[1000];

  private final MeteredCluster cluster;
  private final long id;
  private final Map<TopicIdPartition, Integer> nextSequences = new HashMap<>();

  Producer(MeteredCluster cluster, long id) {
    this.cluster = cluster;
    this.id = id;
  }

  /// Sends one request with a batch for each of these partitions of one topic.
  void send(Client leader, List<TopicIdPartition> partitions) {
    send(leader, partitions, () -> {});
  }

  void send(Client leader, List<TopicIdPartition> partitions, Runnable onResponse) {
    TopicProduceData topic = new TopicProduceData().setTopicId(partitions.getFirst().topicId());
    for (TopicIdPartition partition : partitions) {
      int sequence = nextSequences.merge(partition, 1, Integer::sum) - 1;
      SimpleRecord record = new SimpleRecord(cluster.wallMs(), VALUE);
      topic
          .partitionData()
          .add(
              new PartitionProduceData()
                  .setIndex(partition.partition())
                  .setRecords(
                      MemoryRecords.withIdempotentRecords(
                          Compression.NONE, id, (short) 0, sequence, record)));
      cluster.expectDeliveries(partition);
    }
    ProduceRequestData request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(30_000);
    request.topicData().add(topic);
    cluster.send(leader, request, ProduceResponseData.class, _ -> onResponse.run());
  }
}
