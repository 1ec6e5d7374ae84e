package io.millrace.tiering.backup;

import static io.millrace.tiering.backup.BackupHost.check;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.recovery.BackupItem.Offset;
import io.millrace.peer.GroupOffsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.image.TopicImage;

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
      if (topic == null || host.partition(saved.partition()) == null) {
        return completedFuture(null);
      }
      CompletableFuture<Long> limit =
          topic.id().toString().equals(saved.topicId()) ? epochEnd(saved) : completedFuture(0L);
      return limit
          .thenCombine(
              logStart(saved), (end, start) -> Math.max(start, Math.min(end, saved.offset())))
          .thenCompose(offset -> reset(saved, topic.id(), offset));
    });
  }

  /// -1 if the log has not reached the epoch.
  private CompletableFuture<Long> epochEnd(Offset saved) {
    return host.client()
        .endOfEpoch(saved.partition(), saved.leaderEpoch())
        .thenApply(end -> {
          check(saved.describe(), end.errorCode(), null);
          return end.endOffset();
        });
  }

  private CompletableFuture<Long> logStart(Offset saved) {
    return host.client()
        .listOffsets(
            List.of(saved.partition()),
            ListOffsetsRequest.EARLIEST_TIMESTAMP,
            IsolationLevel.READ_UNCOMMITTED)
        .thenApply(listed -> listed.values().iterator().next().orThrow());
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

  private CompletableFuture<Void> reset(Offset saved, Uuid topicId, long offset) {
    var entry =
        GroupOffsets.Entry.of(
            new TopicIdPartition(topicId, saved.partition()),
            offset,
            offset == saved.offset() ? saved.metadata() : "");
    return coordinator(saved)
        .thenCompose(broker ->
            host.client()
                .send(broker, GroupOffsets.reset(saved.group(), saved.share(), List.of(entry))))
        .thenAccept(response ->
            GroupOffsets.resetErrors(response)
                .forEach(it -> check(saved.describe(), it.code(), null)));
  }
}
