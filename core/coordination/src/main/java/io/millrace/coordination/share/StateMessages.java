package io.millrace.coordination.share;

import java.util.List;
import org.apache.kafka.common.message.DeleteShareGroupStateRequestData;
import org.apache.kafka.common.message.DeleteShareGroupStateResponseData;
import org.apache.kafka.common.message.InitializeShareGroupStateRequestData;
import org.apache.kafka.common.message.InitializeShareGroupStateResponseData;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateResponseData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryResponseData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData;
import org.apache.kafka.common.message.WriteShareGroupStateResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DeleteShareGroupStateResponse;
import org.apache.kafka.common.requests.InitializeShareGroupStateResponse;
import org.apache.kafka.common.requests.ReadShareGroupStateResponse;
import org.apache.kafka.common.requests.ReadShareGroupStateSummaryResponse;
import org.apache.kafka.common.requests.WriteShareGroupStateResponse;
import org.apache.kafka.server.share.SharePartitionKey;
import org.apache.kafka.server.share.persister.PartitionStateData;
import org.jspecify.annotations.Nullable;

/// Builds and reads the messages of the share state APIs. Each request names one share-partition.
public final class StateMessages {
  private StateMessages() {}

  public static ReadShareGroupStateRequestData read(SharePartitionKey key, int leaderEpoch) {
    var partition =
        new ReadShareGroupStateRequestData.PartitionData()
            .setPartition(key.partition())
            .setLeaderEpoch(leaderEpoch);
    var topic =
        new ReadShareGroupStateRequestData.ReadStateData()
            .setTopicId(key.topicId())
            .setPartitions(List.of(partition));
    return new ReadShareGroupStateRequestData().setGroupId(key.groupId()).setTopics(List.of(topic));
  }

  public static WriteShareGroupStateRequestData write(
      SharePartitionKey key, WriteShareGroupStateRequestData.PartitionData state) {
    var topic =
        new WriteShareGroupStateRequestData.WriteStateData()
            .setTopicId(key.topicId())
            .setPartitions(List.of(state));
    return new WriteShareGroupStateRequestData()
        .setGroupId(key.groupId())
        .setTopics(List.of(topic));
  }

  static ReadShareGroupStateSummaryRequestData summary(SharePartitionKey key) {
    var partition =
        new ReadShareGroupStateSummaryRequestData.PartitionData().setPartition(key.partition());
    var topic =
        new ReadShareGroupStateSummaryRequestData.ReadStateSummaryData()
            .setTopicId(key.topicId())
            .setPartitions(List.of(partition));
    return new ReadShareGroupStateSummaryRequestData()
        .setGroupId(key.groupId())
        .setTopics(List.of(topic));
  }

  public static InitializeShareGroupStateRequestData initialize(
      SharePartitionKey key, PartitionStateData state) {
    var partition =
        new InitializeShareGroupStateRequestData.PartitionData()
            .setPartition(key.partition())
            .setStateEpoch(state.stateEpoch())
            .setStartOffset(state.startOffset());
    var topic =
        new InitializeShareGroupStateRequestData.InitializeStateData()
            .setTopicId(key.topicId())
            .setPartitions(List.of(partition));
    return new InitializeShareGroupStateRequestData()
        .setGroupId(key.groupId())
        .setTopics(List.of(topic));
  }

  static DeleteShareGroupStateRequestData delete(SharePartitionKey key) {
    var partition =
        new DeleteShareGroupStateRequestData.PartitionData().setPartition(key.partition());
    var topic =
        new DeleteShareGroupStateRequestData.DeleteStateData()
            .setTopicId(key.topicId())
            .setPartitions(List.of(partition));
    return new DeleteShareGroupStateRequestData()
        .setGroupId(key.groupId())
        .setTopics(List.of(topic));
  }

  /// The response that reports `error` for all partitions of `request`.
  public static ApiMessage error(ApiMessage request, Errors error) {
    return switch (request) {
      case WriteShareGroupStateRequestData it ->
          WriteShareGroupStateResponse.toGlobalErrorResponse(it, error);
      case ReadShareGroupStateRequestData it ->
          ReadShareGroupStateResponse.toGlobalErrorResponse(it, error);
      case ReadShareGroupStateSummaryRequestData it ->
          ReadShareGroupStateSummaryResponse.toGlobalErrorResponse(it, error);
      case InitializeShareGroupStateRequestData it ->
          InitializeShareGroupStateResponse.toGlobalErrorResponse(it, error);
      case DeleteShareGroupStateRequestData it ->
          DeleteShareGroupStateResponse.toGlobalErrorResponse(it, error);
      default -> throw new IllegalArgumentException("not a share state request: " + request);
    };
  }

  /// The error of the response's partition; null if it has none, which is the coordinator's
  /// response to an invalid request.
  static @Nullable Errors errorOf(ApiMessage response) {
    try {
      return Errors.forCode(
          switch (response) {
            case WriteShareGroupStateResponseData it ->
                it.results().getFirst().partitions().getFirst().errorCode();
            case ReadShareGroupStateResponseData it ->
                it.results().getFirst().partitions().getFirst().errorCode();
            case ReadShareGroupStateSummaryResponseData it ->
                it.results().getFirst().partitions().getFirst().errorCode();
            case InitializeShareGroupStateResponseData it ->
                it.results().getFirst().partitions().getFirst().errorCode();
            case DeleteShareGroupStateResponseData it ->
                it.results().getFirst().partitions().getFirst().errorCode();
            default ->
                throw new IllegalArgumentException("not a share state response: " + response);
          });
    } catch (java.util.NoSuchElementException _) {
      return null;
    }
  }
}
