package io.millrace.server.metrics.group;

import io.millrace.admin.topic.LogRange;
import io.millrace.metadata.peer.BrokerConnections;
import io.millrace.replication.hosted.TopicTable;
import io.millrace.replication.partition.Partition;
import io.millrace.runtime.EventLoop;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.jspecify.annotations.Nullable;

/// The ends of partitions, wherever they are led: of those that this broker has in sync from here,
/// of the others from their leaders. Any thread.
public final class PartitionEnds {

  private final Supplier<TopicTable> hosted;
  private final Supplier<MetadataImage> image;
  private final LeaderEnds leaders;

  /// @param loop that the links belong to
  public PartitionEnds(
      Supplier<TopicTable> hosted,
      Supplier<MetadataImage> image,
      EventLoop loop,
      BrokerConnections links) {
    this.hosted = hosted;
    this.image = image;
    this.leaders = new LeaderEnds(loop, links);
  }

  boolean exists(TopicPartition partition) {
    return registration(partition) != null;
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
    Map<Integer, List<TopicPartition>> byLeader = new TreeMap<>();
    partitions.forEach(partition -> addToItsLeader(partition, byLeader));
    leaders.ask(
        byLeader,
        _ -> timestamp,
        found -> {
          Map<TopicPartition, Long> offsets = new LinkedHashMap<>();
          found.forEach((partition, place) -> offsets.put(partition, place.offset()));
          then.accept(offsets);
        });
  }

  /// Finds each partition's first record of a time or later. This broker asks itself like any other
  /// leader, since the answer may need the disk or the remote store.
  ///
  /// @param then gets those that were told, on the links' loop
  void findSince(Map<TopicPartition, Long> timesMs, Consumer<Map<TopicPartition, Place>> then) {
    Map<Integer, List<TopicPartition>> byLeader = new TreeMap<>();
    timesMs.keySet().forEach(partition -> addToItsLeader(partition, byLeader));
    leaders.ask(byLeader, partition -> timesMs.getOrDefault(partition, 0L), then);
  }

  private void addToItsLeader(
      TopicPartition partition, Map<Integer, List<TopicPartition>> byLeader) {
    PartitionRegistration registration = registration(partition);
    if (registration != null && registration.leader >= 0) {
      byLeader.computeIfAbsent(registration.leader, _ -> new ArrayList<>()).add(partition);
    }
  }

  private @Nullable PartitionRegistration registration(TopicPartition partition) {
    TopicImage topic = image.get().topics().getTopic(partition.topic());
    return topic == null ? null : topic.partitions().get(partition.partition());
  }
}
