package io.millrace.simulation.operator;

import io.millrace.simulation.client.Requests;
import io.millrace.simulation.client.ShareRequests;
import java.util.List;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/// Kafka's requests that reset or delete the offsets of a group.
final class GroupCommands {
  private static final String OFFSET = " offset=0|20|60|150|" + Long.MAX_VALUE;

  private GroupCommands() {}

  static List<Command> all() {
    return List.of(
        Command.of(
            ApiKeys.OFFSET_COMMIT,
            4,
            "group=GROUP" + OFFSET,
            call ->
                Requests.commit(
                    call.client, call.group(), call.partition(), call.options.number("offset"))),
        Command.of(
            ApiKeys.DELETE_GROUPS,
            2,
            "group=GROUP|SHARE_GROUP",
            call -> new DeleteGroupsRequestData().setGroupsNames(List.of(call.group()))),
        Command.of(ApiKeys.OFFSET_DELETE, 2, "group=GROUP", GroupCommands::deleteOffset),
        Command.of(
            ApiKeys.ALTER_SHARE_GROUP_OFFSETS,
            2,
            "group=SHARE_GROUP" + OFFSET,
            call ->
                ShareRequests.reset(call.group(), call.partition(), call.options.number("offset"))),
        Command.of(
            ApiKeys.DELETE_SHARE_GROUP_OFFSETS,
            2,
            "group=SHARE_GROUP",
            call ->
                new DeleteShareGroupOffsetsRequestData()
                    .setGroupId(call.group())
                    .setTopics(
                        List.of(
                            new DeleteShareGroupOffsetsRequestData
                                    .DeleteShareGroupOffsetsRequestTopic()
                                .setTopicName(call.partition().topic())))));
  }

  private static ApiMessage deleteOffset(Call call) {
    var partition =
        new OffsetDeleteRequestData.OffsetDeleteRequestPartition()
            .setPartitionIndex(call.partition().partition());
    var request = new OffsetDeleteRequestData().setGroupId(call.group());
    request
        .topics()
        .add(
            new OffsetDeleteRequestData.OffsetDeleteRequestTopic()
                .setName(call.partition().topic())
                .setPartitions(List.of(partition)));
    return request;
  }
}
