package io.millrace.admin.health;

import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;

/// Finds partitions that reject `acks=all` because their in-sync replicas span too few regions.
final class MinRacksHealth {
  private MinRacksHealth() {}

  static void check(HealthSnapshot snapshot, Findings findings) {
    List<TopicPartition> below = new ArrayList<>();
    for (TopicDescription topic : snapshot.cluster().topics().values()) {
      int configured = snapshot.minRacks().getOrDefault(topic.name(), 1);
      for (TopicPartitionInfo info : topic.partitions()) {
        int required = Math.min(configured, info.replicas().size());
        if (required > 1 && snapshot.cluster().regionsOf(info.isr()).size() < required) {
          below.add(new TopicPartition(topic.name(), info.partition()));
        }
      }
    }
    if (!below.isEmpty()) {
      findings.unwritable(below);
      findings.add(
          Problem.of(
                  ProblemKind.BELOW_MIN_RACKS,
                  "in-sync replicas span fewer regions than min.insync.racks, so acks=all is rejected",
                  "restore the missing region, or check broker.rack and run millrace partition balance --execute")
              .on(below));
    }
  }
}
