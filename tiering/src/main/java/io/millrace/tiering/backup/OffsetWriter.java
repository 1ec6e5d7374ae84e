package io.millrace.tiering.backup;

import static io.millrace.tiering.backup.BackupHost.check;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.recovery.BackupItem.Offset;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.PartitionRegistration;

/// Restores a group offset so that the group skips no record.
///
/// A restored log may end before the saved offset, and producers may have assigned the lost offsets
/// again. Those records have a later leader epoch, so the end of the saved epoch is the limit. A
/// topic with another id has only new records.
record OffsetWriter(BackupHost host) {
  /// Does nothing if the partition was not restored.
  CompletableFuture<?> write(Offset saved) {
    return host.retry(() -> {
      TopicImage topic = host.image().get().topics().getTopic(saved.partition().topic());
      PartitionRegistration partition = host.partition(saved.partition());
      if (topic == null || partition == null) {
        return completedFuture(null);
      }
      CompletableFuture<Long> limit =
          topic.id().toString().equals(saved.topicId())
              ? epochEnd(partition.leader, saved)
              : completedFuture(0L);
      return limit
          .thenCombine(
              logStart(partition.leader, saved),
              (end, start) -> Math.max(start, Math.min(end, saved.offset())))
          .thenCompose(offset ->
              coordinator(saved)
                  .thenCompose(broker ->
                      saved.share()
                          ? setStart(broker, saved, offset)
                          : commit(broker, saved, topic.id(), offset)));
    });
  }

  /// -1 if the log has not reached the epoch.
  private CompletableFuture<Long> epochEnd(int leader, Offset saved) {
    var request =
        new OffsetForLeaderEpochRequestData().setReplicaId(ListOffsetsRequest.CONSUMER_REPLICA_ID);
    request
        .topics()
        .add(
            new OffsetForLeaderTopic()
                .setTopic(saved.partition().topic())
                .setPartitions(
                    List.of(
                        new OffsetForLeaderPartition()
                            .setPartition(saved.partition().partition())
                            .setLeaderEpoch(saved.leaderEpoch()))));
    return host.client()
        .send(leader, request, OffsetForLeaderEpochResponseData.class)
        .thenApply(response -> {
          var result = response.topics().iterator().next().partitions().getFirst();
          check(saved.describe(), result.errorCode(), null);
          return result.endOffset();
        });
  }

  private CompletableFuture<Long> logStart(int leader, Offset saved) {
    var partition =
        new ListOffsetsPartition()
            .setPartitionIndex(saved.partition().partition())
            .setTimestamp(ListOffsetsRequest.EARLIEST_TIMESTAMP);
    var request =
        new ListOffsetsRequestData()
            .setReplicaId(ListOffsetsRequest.CONSUMER_REPLICA_ID)
            .setTopics(
                List.of(
                    new ListOffsetsTopic()
                        .setName(saved.partition().topic())
                        .setPartitions(List.of(partition))));
    return host.client()
        .send(leader, request, ListOffsetsResponseData.class)
        .thenApply(response -> {
          var result = response.topics().getFirst().partitions().getFirst();
          check(saved.describe(), result.errorCode(), null);
          return result.offset();
        });
  }

  /// The first lookup creates the offsets topic.
  private CompletableFuture<Integer> coordinator(Offset saved) {
    return host.send(
            new FindCoordinatorRequestData().setCoordinatorKeys(List.of(saved.group())),
            FindCoordinatorResponseData.class)
        .thenApply(response -> {
          var result = response.coordinators().getFirst();
          check(saved.describe(), result.errorCode(), result.errorMessage());
          return result.nodeId();
        });
  }

  private CompletableFuture<Void> commit(int broker, Offset saved, Uuid topicId, long offset) {
    var partition =
        new OffsetCommitRequestPartition()
            .setPartitionIndex(saved.partition().partition())
            .setCommittedOffset(offset)
            .setCommittedMetadata(offset == saved.offset() ? saved.metadata() : "");
    var request =
        new OffsetCommitRequestData()
            .setGroupId(saved.group())
            .setTopics(
                List.of(
                    new OffsetCommitRequestTopic()
                        .setName(saved.partition().topic())
                        .setTopicId(topicId)
                        .setPartitions(List.of(partition))));
    return host.client()
        .send(broker, request, OffsetCommitResponseData.class)
        .thenAccept(response ->
            checkWritten(saved, response.topics().getFirst().partitions().getFirst().errorCode()));
  }

  private CompletableFuture<Void> setStart(int broker, Offset saved, long offset) {
    var request = new AlterShareGroupOffsetsRequestData().setGroupId(saved.group());
    request
        .topics()
        .add(
            new AlterShareGroupOffsetsRequestTopic()
                .setTopicName(saved.partition().topic())
                .setPartitions(
                    List.of(
                        new AlterShareGroupOffsetsRequestPartition()
                            .setPartitionIndex(saved.partition().partition())
                            .setStartOffset(offset))));
    return host.client()
        .send(broker, request, AlterShareGroupOffsetsResponseData.class)
        .thenAccept(response -> {
          checkWritten(saved, response.errorCode());
          checkWritten(
              saved, response.responses().iterator().next().partitions().getFirst().errorCode());
        });
  }

  private static void checkWritten(Offset saved, short code) {
    check(
        saved.describe(),
        code == Errors.UNKNOWN_MEMBER_ID.code() ? Errors.NON_EMPTY_GROUP.code() : code,
        null);
  }
}
