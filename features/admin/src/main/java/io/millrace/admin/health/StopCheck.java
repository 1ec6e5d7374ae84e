package io.millrace.admin.health;

import io.millrace.admin.text.Counts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.jspecify.annotations.Nullable;

/// Whether one node can stop without an outage.
///
/// @param blockers reasons that end when the cluster has recovered, and checks that could not run
/// @param unavoidable outages that follow from too few replicas or voters; waiting does not help
public record StopCheck(List<String> blockers, List<String> unavoidable) {

  /// A voter that is this close to the leader catches up with its next fetch.
  static final int MAX_VOTER_LAG = 100;

  private static final int MAX_NAMED_PARTITIONS = 5;

  /// Checks the partitions that have `node` in their ISR. Replicas on brokers that did not respond
  /// do not count.
  ///
  /// @param minInSync `min.insync.replicas` by topic
  /// @param minRacks `min.insync.racks` by topic
  public static StopCheck ofBroker(
      int node,
      ClusterFacts cluster,
      Map<String, Integer> minInSync,
      Map<String, Integer> minRacks) {
    Map<String, List<String>> blockers = new TreeMap<>();
    Map<String, List<String>> unavoidable = new TreeMap<>();
    for (TopicDescription topic : cluster.topics().values()) {
      Integer replicas = minInSync.get(topic.name());
      int racks = minRacks.getOrDefault(topic.name(), 1);
      for (TopicPartitionInfo info : topic.partitions()) {
        if (info.isr().stream().noneMatch(it -> it.id() == node)) {
          continue;
        }
        List<Node> remaining =
            info.isr().stream()
                .filter(it -> it.id() != node && cluster.directories().containsKey(it.id()))
                .toList();
        int assigned = info.replicas().size();
        String outage =
            replicas == null
                ? "cannot be checked without DESCRIBE_CONFIGS on the topic"
                : outage(
                    cluster, remaining, Math.min(replicas, assigned), Math.min(racks, assigned));
        if (outage != null) {
          (replicas != null && remaining.size() == assigned - 1 ? unavoidable : blockers)
              .computeIfAbsent(outage, _ -> new ArrayList<>())
              .add(topic.name() + "-" + info.partition());
        }
      }
    }
    return new StopCheck(
        concat(describe(blockers), hiddenTopics(node, cluster)), describe(unavoidable));
  }

  private static @Nullable String outage(
      ClusterFacts cluster, List<Node> remaining, int minInSync, int minRacks) {
    if (remaining.isEmpty()) {
      return "would go offline";
    }
    if (remaining.size() < minInSync) {
      return "would be below min.insync.replicas";
    }
    return minRacks > 1 && cluster.regionsOf(remaining).size() < minRacks
        ? "would be below min.insync.racks"
        : null;
  }

  private static List<String> hiddenTopics(int node, ClusterFacts cluster) {
    boolean hidden =
        cluster.directories().getOrDefault(node, Map.of()).values().stream()
            .flatMap(directory -> directory.replicaInfos().keySet().stream())
            .anyMatch(partition -> !cluster.topics().containsKey(partition.topic()));
    return hidden
        ? List.of(
            "the node stores topics that are not listed: this user needs DESCRIBE on all topics")
        : List.of();
  }

  private static List<String> describe(Map<String, List<String>> partitionsByOutage) {
    List<String> lines = new ArrayList<>();
    partitionsByOutage.forEach((outage, partitions) ->
        lines.add(
            "%s %s: %s%s"
                .formatted(
                    Counts.of(partitions.size(), "partition"),
                    outage,
                    String.join(", ", partitions.stream().limit(MAX_NAMED_PARTITIONS).toList()),
                    partitions.size() > MAX_NAMED_PARTITIONS ? ", …" : "")));
    return lines;
  }

  /// Checks that a majority of caught-up voters remains.
  ///
  /// @param sinceMs on the leader's clock; a voter counts only if it has fetched later
  public static StopCheck ofVoter(int node, QuorumView quorum, long sinceMs) {
    int voters = quorum.voters().size();
    int majority = voters / 2 + 1;
    List<QuorumView.Member> others =
        quorum.voters().stream().filter(it -> it.id() != node).toList();
    long remaining =
        others.stream().filter(it -> it.id() == quorum.leader() || isCaughtUp(it, sinceMs)).count();
    if (others.size() == voters || remaining >= majority) {
      return new StopCheck(List.of(), List.of());
    }
    List<String> outage =
        List.of(
            "the quorum needs %s of %s, and %s would remain caught up"
                .formatted(majority, Counts.of(voters, "voter"), remaining));
    return remaining == others.size()
        ? new StopCheck(List.of(), outage)
        : new StopCheck(outage, List.of());
  }

  private static boolean isCaughtUp(QuorumView.Member voter, long sinceMs) {
    return voter.lastFetchMs() > sinceMs && voter.lag() >= 0 && voter.lag() <= MAX_VOTER_LAG;
  }

  /// The findings of both checks.
  public StopCheck and(StopCheck other) {
    return new StopCheck(concat(blockers, other.blockers), concat(unavoidable, other.unavoidable));
  }

  private static List<String> concat(List<String> first, List<String> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }
}
