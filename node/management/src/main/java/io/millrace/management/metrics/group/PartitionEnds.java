package io.millrace.management.metrics.group;

import io.millrace.admin.topic.LogRange;
import io.millrace.metadata.peer.BrokerClient;
import io.millrace.metadata.peer.PartitionRequests;
import io.millrace.replication.hosted.TopicTable;
import io.millrace.replication.partition.Partition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;

/// The ends of partitions, wherever they are led: of those that this broker has in sync from here,
/// of the others from their leaders. Any thread.
public final class PartitionEnds {
  public static final int TIMEOUT_MS = 1_000;

  private final Supplier<TopicTable> hosted;
  private final Supplier<MetadataImage> image;
  private final BrokerClient leaders;

  public PartitionEnds(
      Supplier<TopicTable> hosted, Supplier<MetadataImage> image, BrokerClient leaders) {
    this.hosted = hosted;
    this.image = image;
    this.leaders = leaders;
  }

  boolean exists(TopicPartition partition) {
    return image.get().topics().getTopic(partition.topic()) instanceof TopicImage topic
        && topic.partitions().containsKey(partition.partition());
  }

  /// @param then receives the ranges that are known, on any thread
  void find(Collection<TopicPartition> partitions, Consumer<Map<TopicPartition, LogRange>> then) {
    Map<TopicPartition, LogRange> ranges = new LinkedHashMap<>();
    List<TopicPartition> remote = new ArrayList<>();
    TopicTable table = hosted.get();
    for (TopicPartition partition : partitions) {
      Partition here = table.partition(partition);
      if (here != null && (here.isLeader() || here.isInSync())) {
        ranges.put(partition, new LogRange(here.logStartOffset(), here.highWatermark()));
      } else {
        remote.add(partition);
      }
    }
    list(
        remote,
        ListOffsetsRequest.LATEST_TIMESTAMP,
        ends ->
            list(
                ends.keySet(),
                ListOffsetsRequest.EARLIEST_TIMESTAMP,
                starts -> {
                  ranges.putAll(LogRange.join(starts, ends));
                  then.accept(ranges);
                }));
  }

  private void list(
      Collection<TopicPartition> partitions,
      long timestamp,
      Consumer<Map<TopicPartition, Long>> then) {
    if (partitions.isEmpty()) {
      then.accept(Map.of());
      return;
    }
    findSince(
        PartitionRequests.at(partitions, timestamp),
        found -> {
          Map<TopicPartition, Long> offsets = new LinkedHashMap<>();
          found.forEach((partition, place) -> offsets.put(partition, place.offset()));
          then.accept(offsets);
        });
  }

  /// Finds each partition's first record of a time or later. This broker asks itself like any other
  /// leader, since the answer may need the disk or the remote store.
  ///
  /// @param then gets those that were told, on the client's loop
  void findSince(Map<TopicPartition, Long> timesMs, Consumer<Map<TopicPartition, Place>> then) {
    leaders.onComplete(
        leaders.listOffsets(timesMs, IsolationLevel.READ_UNCOMMITTED),
        listed -> {
          Map<TopicPartition, Place> places = new LinkedHashMap<>();
          listed.values().stream()
              .filter(it -> it.failure() == null)
              .forEach(it -> places.put(it.partition(), new Place(it.offset(), it.timestampMs())));
          then.accept(places);
        },
        _ -> then.accept(Map.of()));
  }
}
