package io.millrace.metadata.raft;

import io.millrace.runtime.Clock;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.FetchSnapshotResponseData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.UnalignedMemoryRecords;
import org.apache.kafka.raft.KafkaRaftClient;
import org.apache.kafka.raft.RaftRequest;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Puts requests into the raft client's queue and makes of what comes back an answer that can be
/// written. Any thread; answers come on the loop `raft`.
final class RaftInbox {

  private static final Logger LOG = LoggerFactory.getLogger(RaftInbox.class);

  private final KafkaRaftClient<ApiMessageAndVersion> client;
  private final KafkaTime time;
  private final Clock wall;

  /// @param time the client's
  /// @param wall the one that people read
  RaftInbox(KafkaRaftClient<ApiMessageAndVersion> client, KafkaTime time, Clock wall) {
    this.client = client;
    this.time = time;
    this.wall = wall;
  }

  /// @param listener the listener that the request came in on, or would have
  /// @param onResponse gets the answer once
  void deliver(
      ListenerName listener,
      RequestHeaderData header,
      ApiMessage request,
      Consumer<ApiMessage> onResponse) {
    RaftRequest.Inbound inbound =
        new RaftRequest.Inbound(
            listener,
            header.correlationId(),
            header.requestApiVersion(),
            request,
            time.milliseconds());
    client
        .handle(inbound)
        .whenComplete((response, failure) -> {
          if (failure == null) {
            onResponse.accept(encodable(response.data()));
          } else {
            LOG.warn("A {} request of the quorum failed", ApiKeys.forId(request.apiKey()), failure);
            onResponse.accept(RaftGate.errorResponse(request, Errors.forException(failure)));
          }
        });
  }

  /// The client leaves out the records of a FetchSnapshot that it refuses, and without any the
  /// answer cannot be written. Of the times that DescribeQuorum tells, its own clock has left out
  /// what this process slept.
  private ApiMessage encodable(ApiMessage response) {
    if (response instanceof DescribeQuorumResponseData quorum) {
      long leftOutMs = wall.wallMs() - time.milliseconds();
      quorum.topics().stream()
          .flatMap(topic -> topic.partitions().stream())
          .flatMap(partition ->
              Stream.concat(partition.currentVoters().stream(), partition.observers().stream()))
          .forEach(replica ->
              replica
                  .setLastFetchTimestamp(later(replica.lastFetchTimestamp(), leftOutMs))
                  .setLastCaughtUpTimestamp(later(replica.lastCaughtUpTimestamp(), leftOutMs)));
    }
    if (response instanceof FetchSnapshotResponseData snapshot) {
      snapshot.topics().stream()
          .flatMap(topic -> topic.partitions().stream())
          .filter(partition -> partition.unalignedRecords() == null)
          .forEach(partition -> partition.setUnalignedRecords(UnalignedMemoryRecords.empty()));
    }
    return response;
  }

  private static long later(long timestampMs, long byMs) {
    return timestampMs < 0 ? timestampMs : timestampMs + byMs;
  }
}
