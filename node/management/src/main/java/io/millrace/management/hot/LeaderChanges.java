package io.millrace.management.hot;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.TopicDelta;
import org.apache.kafka.metadata.PartitionRegistration;

/// Finds the topics in which some partition is counted by another broker from now on.
final class LeaderChanges {

  private LeaderChanges() {}

  /// Topics that have a new leader or a new partition. New topics are not among them.
  static List<Uuid> topics(MetadataDelta delta) {
    List<Uuid> topics = new ArrayList<>();
    if (delta.topicsDelta() != null) {
      for (TopicDelta topic : delta.topicsDelta().changedTopics().values()) {
        if (hasAny(topic)) {
          topics.add(topic.id());
        }
      }
    }
    return topics;
  }

  private static boolean hasAny(TopicDelta topic) {
    Map<Integer, PartitionRegistration> before = topic.image().partitions();
    for (var change : topic.partitionChanges().entrySet()) {
      PartitionRegistration old = before.get(change.getKey());
      if (old == null ? !before.isEmpty() : old.leaderEpoch != change.getValue().leaderEpoch) {
        return true;
      }
    }
    return false;
  }
}
