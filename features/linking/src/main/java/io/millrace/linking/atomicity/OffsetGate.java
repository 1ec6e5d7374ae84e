package io.millrace.linking.atomicity;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.linking.cut.CutSnapshot;
import io.millrace.linking.cut.PartitionCut;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.remote.RemoteMetadata;
import io.millrace.linking.state.BrokerOperations.GroupOffset;
import io.millrace.linking.state.Link;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.Nullable;

/// Delays copied group offsets until the cut has passed their commits. Otherwise a failover could
/// undo a transaction and keep its offsets, and the group would skip that input.
public final class OffsetGate {
  private static final int POLL_MS = 50;
  private static final int MAX_POLLS = 10;

  /// @param ends of `__consumer_offsets` at the source, requested after the offsets
  private record Waiting(List<GroupOffset> offsets, Map<TopicPartition, Long> ends) {}

  private final LinkHost host;
  private final CutTracker tracker;
  private @Nullable Waiting waiting;

  public OffsetGate(LinkHost host, CutTracker tracker) {
    this.host = host;
    this.tracker = tracker;
  }

  /// Returns these offsets, those of an earlier call, or none if the cut has passed neither.
  public CompletableFuture<List<GroupOffset>> pass(
      Link link, RemoteMetadata source, List<GroupOffset> offsets) {
    if (offsets.isEmpty() || tracker.durable() == null) {
      return completedFuture(offsets);
    }
    if (waiting != null) {
      return await(waiting, MAX_POLLS);
    }
    SourceLogs logs = SourceLogs.of(host, link, source);
    List<TopicPartition> shards = logs.partitions(Topic.GROUP_METADATA_TOPIC_NAME);
    return shards.isEmpty()
        ? completedFuture(List.of())
        : logs.endOffsets(shards, IsolationLevel.READ_UNCOMMITTED)
            .thenCompose(ends -> await(new Waiting(offsets, ends), MAX_POLLS));
  }

  private CompletableFuture<List<GroupOffset>> await(Waiting batch, int polls) {
    if (tracker.durable() instanceof CutSnapshot cut && hasPassed(cut, batch.ends)) {
      waiting = null;
      return completedFuture(batch.offsets.stream().map(offset -> within(cut, offset)).toList());
    }
    waiting = batch;
    return polls == 0
        ? completedFuture(List.of())
        : completedFuture(batch)
            .thenComposeAsync(_ -> await(batch, polls - 1), step -> host.after(POLL_MS, step));
  }

  private static boolean hasPassed(CutSnapshot cut, Map<TopicPartition, Long> ends) {
    return ends.entrySet().stream()
        .allMatch(end ->
            cut.partitions().get(end.getKey()) instanceof PartitionCut log
                && log.offset() >= end.getValue());
  }

  private static GroupOffset within(CutSnapshot cut, GroupOffset offset) {
    return cut.partitions().get(offset.partition()) instanceof PartitionCut log
            && offset.offset() > log.offset()
        ? new GroupOffset(
            offset.group(),
            offset.partition(),
            log.offset(),
            -1,
            offset.metadata(),
            offset.previous())
        : offset;
  }
}
