package io.millrace.linking.mirror;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.millrace.linking.remote.RemoteCluster;
import io.millrace.linking.remote.RemoteMetadata;
import io.millrace.linking.remote.Requests;
import io.millrace.log.epoch.EpochEnd;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/// Single requests to the leader of a partition at the source.
record SourceLog(RemoteCluster remote, RemoteMetadata metadata, TopicIdPartition id) {

  CompletableFuture<Long> startOffset() {
    return remote
        .listOffsets(
            metadata,
            List.of(id),
            ListOffsetsRequest.EARLIEST_TIMESTAMP,
            IsolationLevel.READ_UNCOMMITTED)
        .thenApply(offsets -> offsets.values().iterator().next());
  }

  CompletableFuture<PartitionData> fetch(long offset, int maxBytes, IsolationLevel isolation) {
    var request = Requests.oneBatch(id.topicId(), id.partition(), offset, isolation);
    request.topics().getFirst().partitions().getFirst().setPartitionMaxBytes(maxBytes);
    return send(request);
  }

  /// The end of the epoch, but at most `offset`. Undefined if the offset is out of range.
  CompletableFuture<EpochEnd> endOfEpoch(int epoch, long offset) {
    var request =
        Requests.oneBatch(id.topicId(), id.partition(), offset, IsolationLevel.READ_UNCOMMITTED);
    request.topics().getFirst().partitions().getFirst().setLastFetchedEpoch(epoch);
    return send(request)
        .thenApply(PartitionData::divergingEpoch)
        .thenApply(end ->
            end.epoch() < 0
                ? new EpochEnd(epoch, offset)
                : new EpochEnd(end.epoch(), Math.min(offset, end.endOffset())))
        .exceptionallyCompose(failure ->
            Errors.forException(failure) == Errors.OFFSET_OUT_OF_RANGE
                ? completedFuture(EpochEnd.UNDEFINED)
                : failedFuture(failure));
  }

  private CompletableFuture<PartitionData> send(FetchRequestData request) {
    return remote
        .send(metadata.leader(id), Requests.byTopicId(request))
        .thenApply(response -> Requests.fetched(response, "read the source's log"));
  }
}
