package io.millrace.acceptance.differential;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/// A partition in both clusters, as of the last step.
final class Partition {
  final String topic;
  final int index;
  List<Integer> replicas = List.of();
  int leader;
  int leaderEpoch;
  long startOffset;
  long endOffset;

  /// The producers with transactional batches below the start offset, and no commit after them
  /// there. An abort does not count: Kafka's cleaner looks aborted transactions up from the start
  /// offset on, and takes trimmed ones for a part of their producer's next commit.
  private final Set<Long> partlyTrimmed = new HashSet<>();

  Partition(String topic, int index) {
    this.topic = topic;
    this.index = index;
  }

  /// Compares the leader and the replicas, and remembers them.
  void refresh(Comparison comparison) {
    JsonNode metadata =
        comparison.check("metadata " + this, c -> c.send(1, Requests.metadata(topic), 12));
    for (JsonNode partition : metadata.findPath("partitions")) {
      if (partition.path("partitionIndex").asInt() == index) {
        replicas = partition.path("replicaNodes").valueStream().map(JsonNode::asInt).toList();
        leader = partition.path("leaderId").asInt();
        leaderEpoch = partition.path("leaderEpoch").asInt();
      }
    }
    awaitReplication(comparison);
  }

  /// @param batches the log before the trim
  void onTrimmed(long offset, List<RecordBatch> batches) {
    startOffset = offset;
    for (RecordBatch batch : batches) {
      if (batch.baseOffset() >= offset) {
        break;
      } else if (isCommit(batch)) {
        partlyTrimmed.remove(batch.producerId());
      } else if (batch.isTransactional() && !batch.isControlBatch()) {
        partlyTrimmed.add(batch.producerId());
      }
    }
  }

  /// @param batches the log
  /// @return the first marker that trimmed batches can keep in Kafka's log
  Optional<RecordBatch> markerAfterTrim(List<RecordBatch> batches) {
    return batches.stream()
        .filter(batch -> batch.isControlBatch() && partlyTrimmed.contains(batch.producerId()))
        .findFirst();
  }

  private static boolean isCommit(RecordBatch batch) {
    return batch.isControlBatch()
        && batch.iterator().hasNext()
        && ControlRecordType.parse(batch.iterator().next().key()) == ControlRecordType.COMMIT;
  }

  /// Waits until the high watermark is at the log end.
  void awaitReplication(Comparison comparison) {
    comparison.onBoth(cluster -> {
      endOffset = latest(cluster, ListOffsetsRequest.DEBUGGING_REPLICA_ID);
      Cluster.await(
          this + " is replicated up to " + endOffset,
          () -> latest(cluster, ListOffsetsRequest.CONSUMER_REPLICA_ID),
          highWatermark -> highWatermark == endOffset);
    });
  }

  private long latest(Cluster cluster, int replicaId) {
    var request =
        Requests.listOffsets(
                this, ListOffsetsRequest.LATEST_TIMESTAMP, IsolationLevel.READ_UNCOMMITTED, -1)
            .setReplicaId(replicaId);
    return Cluster.await(
            this + " has a leader",
            () -> cluster.send(leader, request, 7),
            response -> Normalizer.error(response) == Errors.NONE)
        .findPath("offset")
        .asLong();
  }

  @Override
  public String toString() {
    return topic + "-" + index;
  }
}
