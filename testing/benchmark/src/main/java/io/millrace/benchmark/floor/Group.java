package io.millrace.benchmark.floor;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Assignment;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;

/// A classic group that reads one topic. It has a single generation, which begins when no member
/// has arrived for three seconds, as Kafka's first generation does.
final class Group {
  private static final long INITIAL_DELAY_NANOS = 3_000_000_000L;

  private final Map<Integer, Long> offsets = new HashMap<>();
  private String topic = "";
  private int members;
  private long lastArrivalNanos;

  /// The client repeats its request after both errors.
  ApiMessage join(JoinGroupRequestData request) {
    var protocol = request.protocols().iterator().next();
    var response =
        new JoinGroupResponseData()
            .setMemberId(request.memberId())
            .setProtocolName(protocol.name());
    if (request.memberId().isEmpty()) {
      var subscription =
          ConsumerProtocol.deserializeSubscription(ByteBuffer.wrap(protocol.metadata()));
      topic = subscription.topics().getFirst();
      lastArrivalNanos = System.nanoTime();
      return response.setMemberId("" + members++).setErrorCode(Errors.MEMBER_ID_REQUIRED.code());
    }
    return System.nanoTime() - lastArrivalNanos < INITIAL_DELAY_NANOS
        ? response.setErrorCode(Errors.COORDINATOR_LOAD_IN_PROGRESS.code())
        : response.setGenerationId(1);
  }

  ApiMessage sync(SyncGroupRequestData request, ToIntFunction<String> partitionCounts) {
    List<TopicPartition> owned = new ArrayList<>();
    int partitions = partitionCounts.applyAsInt(topic);
    for (int index = Integer.parseInt(request.memberId()); index < partitions; index += members) {
      owned.add(new TopicPartition(topic, index));
    }
    return new SyncGroupResponseData()
        .setAssignment(Utils.toArray(ConsumerProtocol.serializeAssignment(new Assignment(owned))));
  }

  ApiMessage commit(TxnOffsetCommitRequestData request) {
    var result = new TxnOffsetCommitResponseData.TxnOffsetCommitResponseTopic().setName(topic);
    for (var partition : request.topics().getFirst().partitions()) {
      offsets.put(partition.partitionIndex(), partition.committedOffset());
      result
          .partitions()
          .add(
              new TxnOffsetCommitResponseData.TxnOffsetCommitResponsePartition()
                  .setPartitionIndex(partition.partitionIndex()));
    }
    return new TxnOffsetCommitResponseData().setTopics(List.of(result));
  }

  /// All offsets, whichever the request names.
  ApiMessage offsets(String groupId) {
    var result = new OffsetFetchResponseTopics().setName(topic);
    offsets.forEach((index, offset) ->
        result
            .partitions()
            .add(
                new OffsetFetchResponsePartitions()
                    .setPartitionIndex(index)
                    .setCommittedOffset(offset)));
    return new OffsetFetchResponseData()
        .setGroups(
            List.of(new OffsetFetchResponseGroup().setGroupId(groupId).setTopics(List.of(result))));
  }
}
