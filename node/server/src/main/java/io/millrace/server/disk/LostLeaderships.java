package io.millrace.server.disk;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.image.TopicDelta;
import org.apache.kafka.image.TopicsDelta;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;
import org.apache.kafka.server.common.TopicIdPartition;

/// The preferred leaderships that this broker has lost during an impairment. The broker keeps them,
/// because the controller may change meanwhile. Owned by the metadata loop.
final class LostLeaderships {
  /// Per heartbeat.
  private static final int MAX_CLAIMS = 2_000;

  private final int broker;
  private final Set<TopicIdPartition> lost = new LinkedHashSet<>();

  /// Those whose replica is in sync.
  private final Set<TopicIdPartition> electable = new LinkedHashSet<>();

  LostLeaderships(int broker) {
    this.broker = broker;
  }

  /// @param impaired whether an impairment explains a loss
  /// @return whether the claims have changed
  boolean onChange(TopicsDelta delta, boolean impaired) {
    if (!impaired && lost.isEmpty()) {
      return false;
    }
    List<TopicIdPartition> before = claims();
    if (!delta.deletedTopicIds().isEmpty()) {
      lost.removeIf(id -> delta.deletedTopicIds().contains(id.topicId()));
      electable.retainAll(lost);
    }
    for (TopicDelta topic : delta.changedTopics().values()) {
      topic
          .partitionChanges()
          .forEach((index, now) -> {
            var id = new TopicIdPartition(topic.id(), index);
            PartitionRegistration former = topic.image().partitions().get(index);
            if (now.leader == broker || now.preferredReplica() != broker) {
              lost.remove(id);
            } else if (impaired && former != null && former.leader == broker) {
              lost.add(id);
            }
            if (lost.contains(id) && Replicas.contains(now.isr, broker)) {
              electable.add(id);
            } else {
              electable.remove(id);
            }
          });
    }
    return !claims().equals(before);
  }

  List<TopicIdPartition> claims() {
    return electable.stream().limit(MAX_CLAIMS).toList();
  }
}
