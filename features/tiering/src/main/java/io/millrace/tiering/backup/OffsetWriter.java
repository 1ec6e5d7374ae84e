package io.millrace.tiering.backup;

import static io.millrace.tiering.backup.BackupHost.check;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.recovery.BackupItem.Offset;
import io.millrace.peer.GroupOffsets;
import io.millrace.tiering.backup.OffsetReader.Group;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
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
  /// A reset waits for several syncs, so each group gets only one.
  CompletableFuture<?> write(List<Offset> saved) {
    return CompletableFuture.allOf(
        saved.stream()
            .collect(Collectors.groupingBy(Group::of, LinkedHashMap::new, Collectors.toList()))
            .entrySet()
            .stream()
            .map(group -> host.retry(() -> write(group.getKey(), group.getValue())))
            .toArray(CompletableFuture<?>[]::new));
  }

  /// Omits the partitions that were not restored.
  private CompletableFuture<Void> write(Group group, List<Offset> saved) {
    List<CompletableFuture<GroupOffsets.Entry>> entries = new ArrayList<>();
    for (Offset offset : saved) {
      TopicImage topic = host.image().get().topics().getTopic(offset.partition().topic());
      if (topic != null && host.partition(offset.partition()) != null) {
        entries.add(entry(offset, topic.id()));
      }
    }
    return entries.isEmpty()
        ? completedFuture(null)
        : CompletableFuture.allOf(entries.toArray(CompletableFuture<?>[]::new))
            .thenCompose(
                _ -> reset(group, entries.stream().map(CompletableFuture::resultNow).toList()));
  }

  private CompletableFuture<GroupOffsets.Entry> entry(Offset saved, Uuid topicId) {
    CompletableFuture<Long> limit =
        topicId.toString().equals(saved.topicId()) ? epochEnd(saved) : completedFuture(0L);
    return limit
        .thenCombine(
            logStart(saved), (end, start) -> Math.max(start, Math.min(end, saved.offset())))
        .thenApply(offset ->
            GroupOffsets.Entry.of(
                new TopicIdPartition(topicId, saved.partition()),
                offset,
                offset == saved.offset() ? saved.metadata() : ""));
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

  /// The first lookup of a coordinator creates the offsets topic.
  private CompletableFuture<Void> reset(Group group, List<GroupOffsets.Entry> entries) {
    String subject = "offsets of group " + group.id();
    return host.send(
            new FindCoordinatorRequestData().setCoordinatorKeys(List.of(group.id())),
            FindCoordinatorResponseData.class)
        .thenCompose(response -> {
          var found = response.coordinators().getFirst();
          check(subject, found.errorCode(), found.errorMessage());
          return host.client()
              .send(found.nodeId(), GroupOffsets.reset(group.id(), group.share(), entries));
        })
        .thenAccept(response ->
            GroupOffsets.resetErrors(response).forEach(it -> check(subject, it.code(), null)));
  }
}
