package io.millrace.server.api.data;

import io.millrace.sharing.partition.Acquired;
import io.millrace.sharing.session.PartitionId;
import io.millrace.sharing.session.ShareResponse;
import io.millrace.sharing.window.DeliveryRange;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/// Converts the result of a share request to Kafka's messages.
final class ShareResponses {
  private static final LeaderHints.Leader NO_HINT = new LeaderHints.Leader(-1, -1);

  private ShareResponses() {}

  static ShareFetchResponseData fetch(ShareResponse response, LeaderHints hints) {
    var data =
        new ShareFetchResponseData()
            .setErrorCode(response.error().code())
            .setAcquisitionLockTimeoutMs(response.lockMs());
    response
        .partitions()
        .forEach((id, result) -> {
          var topic = data.responses().find(id.topicId());
          if (topic == null) {
            topic =
                new ShareFetchResponseData.ShareFetchableTopicResponse().setTopicId(id.topicId());
            data.responses().add(topic);
          }
          Acquired acquired = result.acquired();
          var partition =
              new ShareFetchResponseData.PartitionData()
                  .setPartitionIndex(id.index())
                  .setErrorCode(result.fetchError().code())
                  .setAcknowledgeErrorCode(result.acknowledgeError().code())
                  .setRecords(acquired == null ? MemoryRecords.EMPTY : acquired.records());
          if (acquired != null) {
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
          LeaderHints.Leader leader = hint(id, result.fetchError(), hints);
          partition.currentLeader().setLeaderId(leader.id()).setLeaderEpoch(leader.epoch());
          topic.partitions().add(partition);
        });
    for (var node : hints.nodes()) {
      data.nodeEndpoints()
          .add(
              new ShareFetchResponseData.NodeEndpoint()
                  .setNodeId(node.id())
                  .setHost(node.host())
                  .setPort(node.port())
                  .setRack(node.rack()));
    }
    return data;
  }

  static ShareAcknowledgeResponseData acknowledge(ShareResponse response, LeaderHints hints) {
    var data =
        new ShareAcknowledgeResponseData()
            .setErrorCode(response.error().code())
            .setAcquisitionLockTimeoutMs(response.lockMs());
    response
        .partitions()
        .forEach((id, result) -> {
          var topic = data.responses().find(id.topicId());
          if (topic == null) {
            topic =
                new ShareAcknowledgeResponseData.ShareAcknowledgeTopicResponse()
                    .setTopicId(id.topicId());
            data.responses().add(topic);
          }
          var partition =
              new ShareAcknowledgeResponseData.PartitionData()
                  .setPartitionIndex(id.index())
                  .setErrorCode(result.acknowledgeError().code());
          LeaderHints.Leader leader = hint(id, result.acknowledgeError(), hints);
          partition.currentLeader().setLeaderId(leader.id()).setLeaderEpoch(leader.epoch());
          topic.partitions().add(partition);
        });
    for (var node : hints.nodes()) {
      data.nodeEndpoints()
          .add(
              new ShareAcknowledgeResponseData.NodeEndpoint()
                  .setNodeId(node.id())
                  .setHost(node.host())
                  .setPort(node.port())
                  .setRack(node.rack()));
    }
    return data;
  }

  private static LeaderHints.Leader hint(PartitionId id, Errors error, LeaderHints hints) {
    return error == Errors.NOT_LEADER_OR_FOLLOWER || error == Errors.FENCED_LEADER_EPOCH
        ? hints.leader(hints.image().topics().getTopic(id.topicId()), id.index())
        : NO_HINT;
  }
}
