package io.millrace.simulation.work;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.FetchResponse;

/// A consumer's fetch session with one broker. It starts at the end of its partitions.
final class Reader {

  /// Longer than any run, so that idle readers add nothing to a measurement.
  private static final int MAX_WAIT_MS = 120_000;

  private record Key(Uuid topic, int partition) {}

  private final MeteredCluster cluster;
  private final Client broker;
  private final Map<Key, Long> offsets = new LinkedHashMap<>();
  private int sessionId;
  private int epoch;

  Reader(MeteredCluster cluster, Client broker, List<TopicIdPartition> partitions) {
    this.cluster = cluster;
    this.broker = broker;
    for (TopicIdPartition partition : partitions) {
      offsets.put(
          new Key(partition.topicId(), partition.partition()), cluster.subscribe(partition));
    }
    // The first fetch does not wait, so that the session exists before any record arrives.
    cluster.send(broker, request(List.of()).setMaxWaitMs(0), FetchResponseData.class, this::accept);
  }

  private FetchRequestData request(List<Key> changed) {
    Map<Uuid, FetchTopic> topics = new LinkedHashMap<>();
    for (Key key : sessionId == 0 ? offsets.keySet() : changed) {
      topics
          .computeIfAbsent(key.topic(), id -> new FetchTopic().setTopicId(id))
          .partitions()
          .add(
              new FetchPartition()
                  .setPartition(key.partition())
                  .setCurrentLeaderEpoch(0)
                  .setFetchOffset(offsets.get(key))
                  .setPartitionMaxBytes(1 << 20));
    }
    return new FetchRequestData()
        .setMaxWaitMs(MAX_WAIT_MS)
        .setMinBytes(1)
        .setMaxBytes(50 << 20)
        .setSessionId(sessionId)
        .setSessionEpoch(epoch)
        .setTopics(List.copyOf(topics.values()));
  }

  private void accept(FetchResponseData response) {
    sessionId = response.sessionId();
    epoch = sessionId == 0 ? 0 : epoch + 1;
    List<Key> changed = new ArrayList<>();
    for (FetchableTopicResponse topic : response.responses()) {
      for (PartitionData partition : topic.partitions()) {
        Key key = new Key(topic.topicId(), partition.partitionIndex());
        long first = offsets.get(key);
        long next = first;
        for (RecordBatch batch : FetchResponse.recordsOrFail(partition).batches()) {
          if (batch.baseOffset() != next++) {
            throw new AssertionError(key + " returned offset " + batch.baseOffset());
          }
          cluster.delivered();
        }
        if (next > first) {
          offsets.put(key, next);
          changed.add(key);
        }
      }
    }
    broker.send(request(changed), FetchResponseData.class, this::accept);
  }
}
