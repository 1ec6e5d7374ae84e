package io.millrace.acceptance.differential;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;

/// A record batch as the Java client writes it.
///
/// @param producer an alias ([Normalizer#alias]), or -1
record Batch(
    Partition partition,
    @Nullable String transactionalId,
    int producer,
    int epoch,
    int sequence,
    CompressionType codec,
    List<SimpleRecord> records) {

  JsonNode send(Cluster cluster, int broker, int acks, int version) {
    MemoryRecords bytes =
        MemoryRecords.withRecords(
            RecordBatch.CURRENT_MAGIC_VALUE,
            0,
            Compression.of(codec).build(),
            TimestampType.CREATE_TIME,
            cluster.normalizer().producerId(producer),
            (short) epoch,
            sequence,
            RecordBatch.NO_PARTITION_LEADER_EPOCH,
            transactionalId != null,
            records.toArray(SimpleRecord[]::new));
    var request =
        new ProduceRequestData()
            .setTransactionalId(transactionalId)
            .setAcks((short) acks)
            .setTimeoutMs(Requests.TIMEOUT_MS);
    request
        .topicData()
        .add(
            new TopicProduceData()
                .setName(partition.topic)
                .setTopicId(cluster.topicId(partition.topic))
                .setPartitionData(
                    List.of(
                        new PartitionProduceData().setIndex(partition.index).setRecords(bytes))));
    return cluster.send(broker, request, version);
  }

  Batch with(List<SimpleRecord> others) {
    return new Batch(partition, transactionalId, producer, epoch, sequence, codec, others);
  }

  @Override
  public String toString() {
    return "%s producer=%d/%d sequence=%d %s %s"
        .formatted(
            partition,
            producer,
            epoch,
            sequence,
            codec,
            records.stream().map(SimpleRecord::timestamp).toList());
  }
}
