package io.millrace.admin.health;

import io.millrace.log.config.SystemTopics;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.internals.Topic;

/// Finds internal topics with fewer replicas than the cluster could give them. Brokers add the
/// missing replicas by themselves, unless a setting asks for fewer or the cluster has two brokers.
public final class InternalTopicHealth {

  private static final int RECOMMENDED_REPLICAS = 3;

  private InternalTopicHealth() {}

  static void check(HealthSnapshot snapshot, Findings findings) {
    ClusterFacts cluster = snapshot.cluster();
    int target = Math.min(RECOMMENDED_REPLICAS, cluster.assignableBrokers().size());
    for (TopicDescription topic : cluster.topics().values()) {
      if (SystemTopics.contains(topic.name())) {
        int replicas =
            topic.partitions().stream().mapToInt(it -> it.replicas().size()).min().orElse(target);
        if (replicas < target) {
          findings.add(problem(topic.name(), replicas, target));
        }
      }
    }
  }

  private static Problem problem(String topic, int replicas, int target) {
    String command =
        "millrace partition reassign " + topic + " --replication-factor " + target + " --execute";
    // The other internal topics had their minimum capped at their replication factor on creation.
    if (target == RECOMMENDED_REPLICAS && !topic.equals(Topic.GROUP_METADATA_TOPIC_NAME)) {
      command += " && millrace config set topic " + topic + " min.insync.replicas=2";
    }
    return Problem.of(
        ProblemKind.INTERNAL_TOPIC_REPLICAS,
        "internal topic " + topic + " has replication factor " + replicas + " instead of " + target,
        "add replicas: " + command);
  }
}
