package io.millrace.sharing.feature;

import io.millrace.replication.hosted.LeaderHints;
import io.millrace.sharing.partition.Acquired;
import io.millrace.sharing.session.PartitionId;
import io.millrace.sharing.session.ShareResponse;
import io.millrace.sharing.session.ShareResponse.Result;
import io.millrace.sharing.window.DeliveryRange;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.BiFunction;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.ShareAcknowledgeResponse;
import org.apache.kafka.common.requests.ShareFetchResponse;

/// Converts the result of a share request to Kafka's messages.
final class ShareResponses {
  private static final LeaderHints.Leader NO_HINT = new LeaderHints.Leader(-1, -1);

  private ShareResponses() {}

  static ShareFetchResponseData fetch(ShareResponse response, LeaderHints hints) {
    var partitions =
        convert(
            response,
            (id, it) ->
                fetched(it, hint(id, it.fetchError(), hints)).setPartitionIndex(id.index()));
    return ShareFetchResponse.of(
            response.error(), 0, partitions, List.copyOf(hints.nodes()), response.lockMs())
        .data();
  }

  private static ShareFetchResponseData.PartitionData fetched(
      Result result, LeaderHints.Leader leader) {
    var partition =
        new ShareFetchResponseData.PartitionData()
            .setErrorCode(result.fetchError().code())
            .setAcknowledgeErrorCode(result.acknowledgeError().code())
            .setRecords(MemoryRecords.EMPTY);
    partition.currentLeader().setLeaderId(leader.id()).setLeaderEpoch(leader.epoch());
    if (result.acquired() instanceof Acquired acquired) {
      partition.setRecords(acquired.records());
      for (DeliveryRange range : acquired.ranges()) {
        partition
            .acquiredRecords()
            .add(
                new ShareFetchResponseData.AcquiredRecords()
                    .setFirstOffset(range.first())
                    .setLastOffset(range.last())
                    .setDeliveryCount((short) range.deliveries()));
      }
    }
    return partition;
  }

  static ShareAcknowledgeResponseData acknowledge(ShareResponse response, LeaderHints hints) {
    var partitions = convert(response, (id, it) -> acknowledged(id, it.acknowledgeError(), hints));
    return ShareAcknowledgeResponse.of(
            response.error(), 0, partitions, List.copyOf(hints.nodes()), response.lockMs())
        .data();
  }

  private static ShareAcknowledgeResponseData.PartitionData acknowledged(
      PartitionId id, Errors error, LeaderHints hints) {
    var partition = ShareAcknowledgeResponse.partitionResponse(id.index(), error);
    LeaderHints.Leader leader = hint(id, error, hints);
    partition.currentLeader().setLeaderId(leader.id()).setLeaderEpoch(leader.epoch());
    return partition;
  }

  @SuppressWarnings("NonApiType") // Kafka's factories take this type.
  private static <T> LinkedHashMap<TopicIdPartition, T> convert(
      ShareResponse response, BiFunction<PartitionId, Result, T> converter) {
    var converted = new LinkedHashMap<TopicIdPartition, T>();
    for (var entry : response.partitions().entrySet()) {
      PartitionId id = entry.getKey();
      converted.put(
          new TopicIdPartition(id.topicId(), id.index(), null),
          converter.apply(id, entry.getValue()));
    }
    return converted;
  }

  private static LeaderHints.Leader hint(PartitionId id, Errors error, LeaderHints hints) {
    return error == Errors.NOT_LEADER_OR_FOLLOWER || error == Errors.FENCED_LEADER_EPOCH
        ? hints.leader(hints.image().topics().getTopic(id.topicId()), id.index())
        : NO_HINT;
  }
}
