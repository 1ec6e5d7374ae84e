package io.millrace.benchmark.floor.cluster;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.record.internal.MemoryRecords;

/// The partitions that a connection fetches, and its offset in each.
final class FetchSession {
  private static final int SESSION_ID = 1;

  /// Holds the records of one response until it is encoded.
  private static final ByteBuffer RECORDS = ByteBuffer.allocateDirect(8 << 20);

  private final Map<Replica, FetchRequestData.FetchPartition> partitions = new LinkedHashMap<>();
  private boolean full;

  void update(FetchRequestData request, NodeState state) {
    full = request.sessionEpoch() <= 0;
    if (full) {
      partitions.clear();
    }
    for (var topic : request.topics()) {
      topic
          .partitions()
          .forEach(
              wanted -> partitions.put(state.replica(topic.topicId(), wanted.partition()), wanted));
    }
    for (var topic : request.forgottenTopicsData()) {
      topic.partitions().forEach(index -> partitions.remove(state.replica(topic.topicId(), index)));
    }
  }

  boolean hasRecords() {
    for (var partition : partitions.entrySet()) {
      if (partition.getKey().highWatermark() > partition.getValue().fetchOffset()) {
        return true;
      }
    }
    return false;
  }

  /// The response, which is valid until the next call on any session. A load reads one topic.
  FetchResponseData read() {
    var topic = new FetchResponseData.FetchableTopicResponse();
    RECORDS.clear();
    partitions.forEach((replica, wanted) -> {
      if (full || replica.highWatermark() > wanted.fetchOffset()) {
        ByteBuffer records =
            replica.read(wanted.fetchOffset(), wanted.partitionMaxBytes(), RECORDS);
        topic
            .setTopicId(replica.topicId())
            .partitions()
            .add(
                new FetchResponseData.PartitionData()
                    .setPartitionIndex(wanted.partition())
                    .setHighWatermark(replica.highWatermark())
                    .setRecords(MemoryRecords.readableRecords(records)));
      }
    });
    return new FetchResponseData()
        .setSessionId(SESSION_ID)
        .setResponses(topic.partitions().isEmpty() ? List.of() : List.of(topic));
  }
}
