package io.millrace.simulation.client.admin;

import io.millrace.runtime.EventLoop;
import io.millrace.runtime.World;
import io.millrace.simulation.client.ClusterClient;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.DirectoryId;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;
import org.apache.kafka.server.common.TopicIdPartition;

/// Asks for an unclean election where the last known leader has lost its disk, as
/// docs/operate/recovery.md tells operators to.
///
/// No replica is known to be whole then, so the controller elects none by itself. What the election
/// loses is judged like any other loss.
public final class ElectionOperator {

  private final EventLoop loop;
  private final ClusterClient cluster;
  private final Set<TopicIdPartition> asked = new LinkedHashSet<>();
  private boolean busy;

  public ElectionOperator(World world, List<String> bootstrap) {
    this.loop = world.loops().getFirst();
    this.cluster = new ClusterClient(world, loop, "election operator", bootstrap);
  }

  /// Asks for one partition that needs it, unless an answer is still to come.
  ///
  /// @param restored whether the metadata is from a backup, and may list logs that were deleted
  ///   since
  public void look(MetadataImage image, boolean restored) {
    for (TopicImage topic : new TreeMap<>(image.topics().topicsByName()).values()) {
      new TreeMap<>(topic.partitions())
          .forEach((index, partition) -> {
            if (!busy
                && (isStranded(partition, image)
                    || (restored && hasNoLog(partition) && !hasUnlistedLog(topic)))) {
              elect(topic, index);
            }
          });
    }
  }

  public boolean hasAskedFor(Uuid topic, int partition) {
    return asked.contains(new TopicIdPartition(topic, partition));
  }

  /// The incident that restored the metadata recovers its own topic from another broker's folder.
  private static boolean hasUnlistedLog(TopicImage topic) {
    return topic.name().startsWith("restored-");
  }

  private static boolean hasNoLog(PartitionRegistration partition) {
    return !partition.hasLeader()
        && Stream.of(partition.directories).allMatch(DirectoryId.LOST::equals);
  }

  private static boolean isStranded(PartitionRegistration partition, MetadataImage image) {
    if (partition.isr.length + partition.elr.length > 0 || partition.lastKnownElr.length != 1) {
      return false;
    }
    BrokerRegistration last = image.cluster().broker(partition.lastKnownElr[0]);
    return last != null
        && Replicas.contains(partition.replicas, last.id())
        && !last.hasOnlineDir(partition.directory(last.id()));
  }

  private void elect(TopicImage topic, int partition) {
    busy = true;
    asked.add(new TopicIdPartition(topic.id(), partition));
    loop.execute(() ->
        cluster.toAny(
            ApiKeys.ELECT_LEADERS,
            AdminRequests.elect(ElectionType.UNCLEAN, topic.name(), partition),
            _ -> busy = false));
  }
}
