package io.millrace.replication.lease;

import io.millrace.peer.PeerConnection;
import io.millrace.peer.PeerFailure;
import io.millrace.peer.PeerRequest;
import io.millrace.peer.ResponseHandler;
import io.millrace.replication.fetcher.FetcherHost;
import io.millrace.runtime.EventLoop;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/// Asks another broker whether its metadata still lists this one, and if not, for all leaders. Time
/// is counted in ticks, so a pause of this process does not count as the peer's silence.
final class FencingProbe {

  enum Result {
    PENDING,
    LISTED,
    FENCED,
    /// Connections are refused: the process is down, or a firewall rejects them.
    DOWN,
    SILENT
  }

  private static final int TIMEOUT_MS = 5_000;
  private static final int SILENT_TICKS = 1_500 / LeaderLease.TICK_MS;

  /// The metadata of all topics can be large.
  private static final int SUCCESSOR_TICKS = 2_000 / LeaderLease.TICK_MS;

  private final int brokerId;
  private final Consumer<Map<TopicPartition, Integer>> onSuccessors;
  private final @Nullable PeerConnection connection;
  private Result result = Result.PENDING;
  private int ticksSinceResult;
  private int ticksUntilSuccessors;
  private boolean inFlight;

  FencingProbe(
      FetcherHost host,
      EventLoop loop,
      int peer,
      Consumer<Map<TopicPartition, Integer>> onSuccessors) {
    this.onSuccessors = onSuccessors;
    this.brokerId = host.brokerId();
    this.connection = host.connectionTo(peer, loop, "fencing-probe-", 1);
  }

  Result result() {
    return ticksSinceResult > SILENT_TICKS ? Result.SILENT : result;
  }

  /// @param wantsSuccessors true for at most one probe
  void onTick(boolean wantsSuccessors) {
    ticksSinceResult++;
    ticksUntilSuccessors--;
    if (connection != null && !inFlight) {
      inFlight = true;
      var request = new MetadataRequestData();
      if (wantsSuccessors && ticksUntilSuccessors <= 0) {
        ticksUntilSuccessors = SUCCESSOR_TICKS;
        request.setTopics(null);
      }
      connection.send(
          PeerRequest.of(request),
          TIMEOUT_MS,
          ResponseHandler.parsed(ApiKeys.METADATA, this::onResponse, this::onFailure));
    }
  }

  private void onResponse(ApiMessage response) {
    inFlight = false;
    var metadata = (MetadataResponseData) response;
    onResult(metadata.brokers().find(brokerId) != null ? Result.LISTED : Result.FENCED);
    if (!metadata.topics().isEmpty()) {
      onSuccessors.accept(successorEpochs(metadata));
    }
  }

  /// The leader epochs of this broker's partitions that have another leader. Being fenced proves
  /// less: a broker leads again, with its whole log, where nobody could take over.
  private Map<TopicPartition, Integer> successorEpochs(MetadataResponseData metadata) {
    Map<TopicPartition, Integer> epochs = new HashMap<>();
    for (var topic : metadata.topics()) {
      for (var partition : topic.partitions()) {
        if (partition.leaderId() >= 0
            && partition.leaderId() != brokerId
            && partition.replicaNodes().contains(brokerId)) {
          epochs.put(
              new TopicPartition(topic.name(), partition.partitionIndex()),
              partition.leaderEpoch());
        }
      }
    }
    return epochs;
  }

  private void onFailure(PeerFailure failure) {
    inFlight = false;
    if (failure.kind() == PeerFailure.Kind.REFUSED) {
      onResult(Result.DOWN);
    }
  }

  private void onResult(Result next) {
    result = next;
    ticksSinceResult = 0;
  }

  void close() {
    if (connection != null) {
      connection.close();
    }
  }
}
