package io.millrace.replication.repair;

import io.millrace.peer.PeerConnection;
import io.millrace.peer.PeerFailure;
import io.millrace.peer.PeerRequest;
import io.millrace.peer.ResponseHandler;
import io.millrace.replication.fetcher.FetchResponseReader;
import io.millrace.replication.fetcher.FetcherHost;
import io.millrace.replication.follower.FetchedPartition;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BiConsumer;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchRequestData.ReplicaState;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// A Fetch of one partition from another replica, without a session or a wait for new records.
///
/// A leader's fetch has an empty result only if the follower's log ends at the fetch offset. A
/// follower that is still loading the records responds with [#LOADING], but one of an earlier
/// release sends an empty response. So each empty response is verified by a fetch of the next
/// offset, which must be out of range. An empty result of a consumer's fetch proves nothing.
///
/// @param asLeader a follower returns uncommitted records too, but only to its leader. The position
///   must have the leader epoch, so that a new leader cannot count the fetch as progress
/// @param loadWaitMs how long the source may wait for uncached records; it has a minimum
/// @param onFetched gets the partition and the response's bytes, which are valid during the call
/// @param onFailure runs if there is no response
record PeerFetch(
    FetcherHost host,
    PeerConnection source,
    TopicIdPartition id,
    boolean asLeader,
    int loadWaitMs,
    BiConsumer<FetchedPartition, ByteBuffer> onFetched,
    Runnable onFailure) {

  /// The source may have the records, and should be asked again.
  static final Errors LOADING = Errors.REQUEST_TIMED_OUT;

  void send(FetchPartition position) {
    exchange(
        position,
        (fetched, bytes) -> {
          if (needsVerification(fetched)) {
            verifyLogEnd(position);
          } else {
            onFetched.accept(fetched, bytes);
          }
        });
  }

  private boolean needsVerification(FetchedPartition fetched) {
    return asLeader
        && fetched.error == Errors.NONE
        && fetched.recordsLength == 0
        && fetched.divergingEpoch < 0;
  }

  private void verifyLogEnd(FetchPartition position) {
    exchange(
        new FetchPartition()
            .setCurrentLeaderEpoch(position.currentLeaderEpoch())
            .setFetchOffset(position.fetchOffset() + 1)
            .setPartitionMaxBytes(1),
        (next, bytes) -> {
          var empty = new FetchedPartition();
          if (next.error != Errors.OFFSET_OUT_OF_RANGE) {
            // A corrupt log end or a failed disk needs a backoff, and the operator may override it.
            empty.error = next.error == Errors.KAFKA_STORAGE_ERROR ? next.error : LOADING;
          }
          onFetched.accept(empty, bytes);
        });
  }

  private void exchange(FetchPartition position, BiConsumer<FetchedPartition, ByteBuffer> then) {
    FetchRequestData request = request(position);
    source.send(
        new PeerRequest(
            ApiKeys.FETCH,
            FetchResponseReader.OLDEST_VERSION,
            ApiKeys.FETCH.latestVersion(),
            _ -> request),
        host.settings().socketTimeoutMs(),
        new ResponseHandler() {
          @Override
          public void onResponse(short version, ByteBuffer body) {
            ByteBuffer bytes = body.duplicate();
            then.accept(parse(body), bytes);
          }

          @Override
          public void onFailure(PeerFailure failure) {
            onFailure.run();
          }
        });
  }

  private static FetchedPartition parse(ByteBuffer body) {
    FetchedPartition[] result = {new FetchedPartition()};
    // A throttled response has no partition.
    result[0].error = LOADING;
    var reader = new FetchResponseReader();
    reader.read(body, (fetched, _) -> result[0] = fetched);
    if (reader.error() != Errors.NONE) {
      result[0].error = reader.error();
    }
    return result[0];
  }

  private FetchRequestData request(FetchPartition position) {
    ReplicaState sender = new ReplicaState();
    if (asLeader) {
      sender.setReplicaId(host.brokerId()).setReplicaEpoch(host.brokerEpoch());
    }
    return new FetchRequestData()
        .setReplicaState(sender)
        .setMaxWaitMs(loadWaitMs)
        .setMinBytes(0)
        .setMaxBytes(position.partitionMaxBytes())
        .setSessionEpoch(-1)
        .setTopics(
            List.of(
                new FetchTopic()
                    .setTopicId(id.topicId())
                    .setPartitions(List.of(position.setPartition(id.partition())))));
  }
}
