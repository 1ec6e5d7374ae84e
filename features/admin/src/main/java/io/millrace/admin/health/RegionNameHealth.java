package io.millrace.admin.health;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;

/// Finds region names that are probably misspelled. Brokers accept any name, because a region may
/// be configured before its brokers start.
final class RegionNameHealth {
  private RegionNameHealth() {}

  static void checkLeaderRegions(HealthSnapshot snapshot, Findings findings) {
    Set<String> regions = snapshot.cluster().regions();
    Map<String, List<TopicPartition>> unknown = new TreeMap<>();
    snapshot
        .cluster()
        .topics()
        .forEach((name, topic) -> {
          if (snapshot.leaderRegions().get(name) instanceof String region
              && !regions.contains(region)) {
            var affected = unknown.computeIfAbsent(region, _ -> new ArrayList<>());
            topic
                .partitions()
                .forEach(it -> affected.add(new TopicPartition(name, it.partition())));
          }
        });
    unknown.forEach((region, partitions) ->
        findings.add(
            Problem.of(
                    ProblemKind.REGION_NAME,
                    "preferred.leader.region="
                        + region
                        + " has no effect, because no broker is in that region",
                    "set it to one of " + regions)
                .on(partitions)));
  }

  /// Such names count as two regions for `min.insync.racks`.
  static boolean differOnlyInCase(Set<String> regions) {
    Set<String> distinct = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    distinct.addAll(regions);
    return distinct.size() < regions.size();
  }
}
