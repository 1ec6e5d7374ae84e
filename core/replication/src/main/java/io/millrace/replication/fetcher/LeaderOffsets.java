package io.millrace.replication.fetcher;

import io.millrace.peer.PeerConnection;
import io.millrace.peer.PeerRequest;
import io.millrace.peer.ResponseHandler;
import io.millrace.replication.follower.CutPoint;
import io.millrace.replication.remote.LeaderRemoteOffsets;
import io.millrace.replication.remote.RemoteLog;
import io.millrace.runtime.EventLoop;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/// Asks a leader where its log begins and ends (ListOffsets as a replica), to find where a follower
/// goes on whose fetch was refused. One inquiry, on the fetcher's loop.
///
/// @param onCut gets where the follower's log is cut
/// @param onFailure runs instead where that cannot be known now
record LeaderOffsets(
    FetcherHost host,
    EventLoop loop,
    PeerConnection leader,
    FollowedPartition of,
    Consumer<CutPoint> onCut,
    Runnable onFailure) {

  /// The first version that knows [ListOffsetsRequest#LATEST_TIERED_TIMESTAMP].
  private static final short OLDEST_VERSION = 9;

  /// @param error that the fetch was refused with
  void findCut(Errors error) {
    long end = of.fetchOffset;
    if (error == Errors.OFFSET_MOVED_TO_TIERED_STORAGE) {
      ask(ListOffsetsRequest.EARLIEST_TIMESTAMP, start -> askRemoteOffsets(end, start.offset()));
    } else {
      ask(ListOffsetsRequest.LATEST_TIMESTAMP, latest -> onLeaderEnd(end, latest.offset()));
    }
  }

  /// For an empty follower whose fetch was not refused.
  ///
  /// @param onNothing runs instead where the leader has no remote records
  void skipRemoteRecords(Runnable onNothing) {
    ask(
        ListOffsetsRequest.LATEST_TIERED_TIMESTAMP,
        last -> {
          if (last.offset() < of.fetchOffset) {
            onNothing.run();
          } else {
            findCut(Errors.OFFSET_MOVED_TO_TIERED_STORAGE);
          }
        },
        onNothing);
  }

  private void onLeaderEnd(long end, long leaderEnd) {
    if (leaderEnd < end) {
      onCut.accept(new CutPoint.LeaderEndsBelow(end, leaderEnd));
    } else {
      ask(ListOffsetsRequest.EARLIEST_TIMESTAMP, start -> onLeaderStart(end, start.offset()));
    }
  }

  private void onLeaderStart(long end, long leaderStart) {
    if (leaderStart > end) {
      onCut.accept(new CutPoint.LeaderStartsAbove(end, leaderStart));
    } else {
      onFailure.run();
    }
  }

  private void askRemoteOffsets(long end, long start) {
    ask(
        ListOffsetsRequest.EARLIEST_LOCAL_TIMESTAMP,
        local ->
            ask(
                ListOffsetsRequest.LATEST_TIERED_TIMESTAMP,
                last ->
                    onRemoteOffsets(
                        end,
                        new LeaderRemoteOffsets(
                            start, local.offset(), last.offset(), last.leaderEpoch()))));
  }

  private void onRemoteOffsets(long end, LeaderRemoteOffsets offsets) {
    RemoteLog remote = of.partition.remoteLog();
    if (remote == null) {
      onFailure.run();
      return;
    }
    remote.fetchPrefix(
        offsets,
        prefix ->
            loop.execute(
                prefix == null
                    ? onFailure
                    : () -> onCut.accept(new CutPoint.MovedToRemote(end, prefix))));
  }

  private void ask(long timestamp, Consumer<ListOffsetsPartitionResponse> then) {
    ask(timestamp, then, onFailure);
  }

  private void ask(
      long timestamp, Consumer<ListOffsetsPartitionResponse> then, Runnable onNoOffset) {
    ListOffsetsRequestData request =
        new ListOffsetsRequestData()
            .setReplicaId(host.brokerId())
            .setTopics(
                List.of(
                    new ListOffsetsTopic()
                        .setName(of.partition.id().topic())
                        .setPartitions(
                            List.of(
                                new ListOffsetsPartition()
                                    .setPartitionIndex(of.key.index())
                                    .setCurrentLeaderEpoch(of.leaderEpoch)
                                    .setTimestamp(timestamp)))));
    ApiKeys api = ApiKeys.LIST_OFFSETS;
    leader.send(
        new PeerRequest(api, OLDEST_VERSION, api.latestVersion(false), _ -> request),
        host.settings().socketTimeoutMs(),
        ResponseHandler.parsed(
            api,
            message -> onAnswer((ListOffsetsResponseData) message, then, onNoOffset),
            _ -> onFailure.run()));
  }

  private void onAnswer(
      ListOffsetsResponseData response,
      Consumer<ListOffsetsPartitionResponse> then,
      Runnable onNoOffset) {
    for (ListOffsetsTopicResponse topic : response.topics()) {
      for (ListOffsetsPartitionResponse partition : topic.partitions()) {
        if (partition.errorCode() == Errors.NONE.code()) {
          if (partition.offset() >= 0) {
            then.accept(partition);
          } else {
            onNoOffset.run();
          }
          return;
        }
      }
    }
    onFailure.run();
  }
}
