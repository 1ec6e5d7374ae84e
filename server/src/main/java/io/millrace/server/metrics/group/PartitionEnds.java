package io.millrace.server.metrics.group;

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

  /// @param then gets the ends that are known; any thread
  void find(Collection<TopicPartition> partitions, Consumer<Map<TopicPartition, Long>> then) {
    Map<TopicPartition, Long> ends = new LinkedHashMap<>();
    Map<Integer, List<TopicPartition>> elsewhere = new TreeMap<>();
    TopicTable table = hosted.get();
    for (TopicPartition partition : partitions) {
      Partition here = table.partition(partition);
      if (here != null && (here.isLeader() || here.isInSync())) {
        ends.put(partition, here.highWatermark());
      } else {
        addToItsLeader(partition, elsewhere);
      }
    }
    if (elsewhere.isEmpty()) {
      then.accept(ends);
    } else {
      leaders.ask(
          elsewhere,
          _ -> ListOffsetsRequest.LATEST_TIMESTAMP,
          more -> {
            more.forEach((partition, end) -> ends.put(partition, end.offset()));
            then.accept(ends);
          });
    }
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
    TopicImage topic = image.get().topics().getTopic(partition.topic());
    PartitionRegistration registration =
        topic == null ? null : topic.partitions().get(partition.partition());
    if (registration != null && registration.leader >= 0) {
      byLeader.computeIfAbsent(registration.leader, _ -> new ArrayList<>()).add(partition);
    }
  }
}
