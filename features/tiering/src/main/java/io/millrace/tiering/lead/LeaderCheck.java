package io.millrace.tiering.lead;

import io.millrace.metadata.controller.ControllerChannel;
import io.millrace.metadata.controller.ControllerReply;
import io.millrace.tiering.store.Completion;
import io.millrace.tiering.store.SegmentStore.Done;
import java.io.IOException;
import java.util.List;
import java.util.function.LongSupplier;
import org.apache.kafka.common.message.AlterPartitionRequestData;
import org.apache.kafka.common.message.AlterPartitionResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// Asks the controller whether a leader epoch is current, since the broker's metadata may be stale.
///
/// An AlterPartition request with an outdated partition epoch changes nothing. The controller
/// checks the leader and its epoch first, so only the current leader gets INVALID_UPDATE_VERSION.
public record LeaderCheck(ControllerChannel controller, LongSupplier brokerEpoch) {

  /// Any thread.
  void confirm(Reign reign, Completion<Done> then) {
    var partition =
        new AlterPartitionRequestData.PartitionData()
            .setPartitionIndex(reign.partition().id().partition())
            .setLeaderEpoch(reign.leaderEpoch())
            .setPartitionEpoch(-1);
    var topic =
        new AlterPartitionRequestData.TopicData()
            .setTopicId(reign.partition().id().topicId())
            .setPartitions(List.of(partition));
    controller.send(
        new AlterPartitionRequestData()
            .setBrokerId(reign.host().brokerId())
            .setBrokerEpoch(brokerEpoch.getAsLong())
            .setTopics(List.of(topic)),
        ApiKeys.ALTER_PARTITION.latestVersion(),
        reign.host().world().internalLoop(),
        reply -> {
          Errors error = errorOf(reply);
          if (error == Errors.INVALID_UPDATE_VERSION) {
            then.onDone(Done.DONE);
          } else {
            then.onFailed(new IOException("the controller has not confirmed the leader: " + error));
          }
        });
  }

  private static Errors errorOf(ControllerReply reply) {
    if (!(reply instanceof ControllerReply.Answered(AlterPartitionResponseData response))) {
      return Errors.REQUEST_TIMED_OUT;
    }
    return Errors.forCode(
        response.topics().isEmpty()
            ? response.errorCode()
            : response.topics().getFirst().partitions().getFirst().errorCode());
  }
}
