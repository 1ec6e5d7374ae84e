package io.millrace.server.metrics.group;

import io.millrace.metadata.peer.BrokerLinks;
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
      BrokerLinks links) {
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
        int leader = leader(partition);
        if (leader >= 0) {
          elsewhere.computeIfAbsent(leader, _ -> new ArrayList<>()).add(partition);
        }
      }
    }
    if (elsewhere.isEmpty()) {
      then.accept(ends);
    } else {
      leaders.ask(
          elsewhere,
          more -> {
            ends.putAll(more);
            then.accept(ends);
          });
    }
  }

  private int leader(TopicPartition partition) {
    TopicImage topic = image.get().topics().getTopic(partition.topic());
    PartitionRegistration registration =
        topic == null ? null : topic.partitions().get(partition.partition());
    return registration == null ? -1 : registration.leader;
  }
}
