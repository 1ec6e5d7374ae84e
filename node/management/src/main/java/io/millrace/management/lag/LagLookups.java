package io.millrace.management.lag;

import io.millrace.admin.group.GroupSnapshot;
import io.millrace.admin.group.LagSnapshot;
import io.millrace.admin.topic.LogRange;
import io.millrace.peer.BrokerClient;
import io.millrace.peer.ListedOffset;
import io.millrace.peer.PartitionRequests;
import io.millrace.replication.hosted.TopicTable;
import io.millrace.replication.partition.Partition;
import io.millrace.spi.management.BrokerFanOut;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;

/// Requests the parts of a [LagSnapshot] that a group coordinator does not have. Responses on a
/// connection arrive in order, so each kind of request has its own client.
public record LagLookups(
    Supplier<MetadataImage> image,
    Supplier<TopicTable> hosted,
    BrokerClient ends,
    BrokerFanOut shares,
    BrokerClient times) {
  /// For `ends` and `shares`. A frozen leader must not make this broker's whole report late.
  public static final int TIMEOUT_MS = 1_200;

  /// Adds the offsets of share groups, and the log ranges.
  CompletableFuture<LagSnapshot> snapshot(
      int coordinator, List<GroupSnapshot> groups, boolean complete, int omitted) {
    List<String> shareGroups =
        groups.stream().filter(it -> it.type() == GroupType.SHARE).map(GroupSnapshot::id).toList();
    return ShareOffsets.read(shares, Map.of(coordinator, shareGroups))
        .thenCompose(described -> {
          List<GroupSnapshot> readable = new ArrayList<>();
          List<GroupSnapshot> unreadable = new ArrayList<>();
          for (GroupSnapshot group : groups) {
            if (group.type() != GroupType.SHARE) {
              readable.add(group.restrictedTo(this::exists));
            } else if (described.get(group.id()) instanceof ShareOffsets offsets) {
              readable.add(withOffsets(group, offsets).restrictedTo(this::exists));
            } else {
              unreadable.add(group);
            }
          }
          return ranges(GroupSnapshot.partitions(readable))
              .thenApply(
                  ranges -> new LagSnapshot(complete, omitted, readable, unreadable, ranges));
        });
  }

  /// The local broker gets a request, too, because it may need the disk or the remote store.
  CompletableFuture<Map<TopicPartition, Long>> firstSince(Map<TopicPartition, Long> timesMs) {
    return listOffsets(times, timesMs);
  }

  /// A classic group's assignment is written by a client, and may name any partition.
  private boolean exists(TopicPartition partition) {
    return image.get().topics().getTopic(partition.topic()) instanceof TopicImage topic
        && topic.partitions().containsKey(partition.partition());
  }

  private CompletableFuture<Map<TopicPartition, LogRange>> ranges(Set<TopicPartition> partitions) {
    Map<TopicPartition, LogRange> ranges = new LinkedHashMap<>();
    List<TopicPartition> remote = new ArrayList<>();
    for (TopicPartition id : partitions) {
      if (hosted.get().partition(id) instanceof Partition local && local.isLeader()) {
        ranges.put(id, new LogRange(local.logStartOffset(), local.highWatermark()));
      } else {
        remote.add(id);
      }
    }
    var latest =
        listOffsets(ends, PartitionRequests.at(remote, ListOffsetsRequest.LATEST_TIMESTAMP));
    return listOffsets(ends, PartitionRequests.at(remote, ListOffsetsRequest.EARLIEST_TIMESTAMP))
        .thenCombine(latest, LogRange::join)
        .thenAccept(ranges::putAll)
        .thenApply(_ -> ranges);
  }

  private static CompletableFuture<Map<TopicPartition, Long>> listOffsets(
      BrokerClient leaders, Map<TopicPartition, Long> timestamps) {
    return leaders
        .listOffsets(timestamps, IsolationLevel.READ_UNCOMMITTED)
        .thenApply(listed ->
            listed.values().stream()
                .filter(it -> it.failure() == null)
                .collect(Collectors.toMap(ListedOffset::partition, ListedOffset::offset)));
  }

  private static GroupSnapshot withOffsets(GroupSnapshot group, ShareOffsets offsets) {
    return new GroupSnapshot(
        group.id(),
        group.type(),
        group.state(),
        group.assignor(),
        group.members(),
        offsets.starts(),
        offsets.lags());
  }
}
