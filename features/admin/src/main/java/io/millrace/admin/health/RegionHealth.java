package io.millrace.admin.health;

import io.millrace.metadata.config.Rack;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.jspecify.annotations.Nullable;

/// Checks for each region whether the quorum and every partition would survive its loss.
final class RegionHealth {
  private static final String CHECK = "region_loss";
  private static final int RECOMMENDED_REGIONS = 3;
  private static final long MAX_VOTER_SILENCE_MS = 5_000;

  private record Affected(Set<String> regions, Set<TopicPartition> partitions) {}

  private final HealthSnapshot snapshot;
  private final ClusterFacts cluster;
  private final BrokerHealth brokers;
  private final Set<String> regions;
  private final int brokerRegions;
  private final Map<RegionRisk, Affected> risks = new EnumMap<>(RegionRisk.class);
  private final Set<String> unknowns = new LinkedHashSet<>();

  private RegionHealth(HealthSnapshot snapshot) {
    this.snapshot = snapshot;
    this.cluster = snapshot.cluster();
    this.brokers = new BrokerHealth(snapshot);
    this.brokerRegions = cluster.regions().size();
    this.regions = new TreeSet<>(cluster.regions());
    snapshot.quorum().racks().racks().values().stream()
        .map(Rack::regionOf)
        .filter(Objects::nonNull)
        .forEach(regions::add);
  }

  static void check(HealthSnapshot snapshot, Findings findings) {
    if (snapshot.checkRegionLoss()) {
      new RegionHealth(snapshot).report(findings);
      RegionNameHealth.checkLeaderRegions(snapshot, findings);
    }
  }

  private void report(Findings findings) {
    List<Integer> rackless =
        cluster.brokers().keySet().stream().filter(id -> cluster.region(id) == null).toList();
    if (!rackless.isEmpty()) {
      unknowns.add("brokers " + rackless + " have no broker.rack");
    }
    if (RegionNameHealth.differOnlyInCase(regions)) {
      unknowns.add("some of the regions " + regions + " differ only in case: check broker.rack");
    }
    Set<String> needed = new TreeSet<>(checkQuorum(findings));
    cluster.topics().values().forEach(this::checkTopic);
    risks.forEach((risk, affected) -> {
      findings.add(risk.toProblem(affected.regions, affected.partitions));
      needed.addAll(affected.regions);
    });
    unknowns.forEach(reason -> findings.skip(CHECK, reason));
    for (String region : regions) {
      var result = new RegionLoss(region, needed.contains(region) ? RegionLoss.NO : RegionLoss.YES);
      findings.add(unknowns.isEmpty() ? result : result.incomplete());
    }
  }

  /// @return the regions that the quorum cannot lose
  private List<String> checkQuorum(Findings findings) {
    QuorumView quorum = snapshot.quorum().active().orElse(null);
    if (quorum == null) {
      unknowns.add("no active controller described the quorum");
      return List.of();
    }
    List<Integer> voters = quorum.voters().stream().map(QuorumView.Member::id).toList();
    List<Integer> unlocated = voters.stream().filter(id -> regionOfVoter(id) == null).toList();
    if (!unlocated.isEmpty()) {
      unknowns.add(
          "the regions of voters "
              + unlocated
              + " are unknown: they have no broker.rack, or did not report it");
    }
    List<Integer> running =
        voters.stream().filter(id -> unlocated.contains(id) || isRunning(quorum, id)).toList();
    List<String> needed = neededForMajority(running, voters.size());
    if (!needed.isEmpty()) {
      findings.add(
          Problem.of(
              ProblemKind.REGION_QUORUM,
              "losing region "
                  + String.join(" or ", needed)
                  + " would leave the quorum without a majority",
              quorumRemedy(voters, running)));
    }
    return needed;
  }

  private String quorumRemedy(List<Integer> voters, List<Integer> running) {
    if (neededForMajority(voters, voters.size()).isEmpty()) {
      return "restore the missing voters first: millrace quorum describe";
    }
    String rule = "keep fewer than half of the voters in each region: ";
    for (int surplus : voters.reversed()) {
      List<Integer> others = running.stream().filter(id -> id != surplus).toList();
      if (unknowns.isEmpty() && neededForMajority(others, voters.size() - 1).isEmpty()) {
        return rule + "millrace quorum remove " + surplus;
      }
    }
    return rule + "millrace quorum add, millrace quorum remove";
  }

  private @Nullable String regionOfVoter(int id) {
    return cluster.brokers().containsKey(id)
        ? cluster.region(id)
        : Rack.regionOf(snapshot.quorum().racks().racks().get(id));
  }

  private boolean isRunning(QuorumView quorum, int voter) {
    if (quorum.hasLostDirectory(voter)) {
      return false;
    }
    long silentMs = quorum.silentMs(voter);
    return cluster.brokers().containsKey(voter)
        ? brokers.answers(voter)
        : silentMs >= 0 && silentMs <= MAX_VOTER_SILENCE_MS;
  }

  private List<String> neededForMajority(List<Integer> voters, int quorumSize) {
    return regions.stream()
        .filter(lost ->
            2 * voters.stream().filter(id -> !lost.equals(regionOfVoter(id))).count() <= quorumSize)
        .toList();
  }

  private void checkTopic(TopicDescription topic) {
    Integer minInSync = snapshot.minInSync().get(topic.name());
    if (minInSync == null) {
      unknowns.add("reading the settings of some topics requires DESCRIBE_CONFIGS");
      return;
    }
    int minRacks = snapshot.minRacks().getOrDefault(topic.name(), 1);
    for (TopicPartitionInfo info : topic.partitions()) {
      int factor = info.replicas().size();
      for (String lost : regions) {
        for (RegionRisk risk :
            risksOf(info, lost, Math.min(minInSync, factor), Math.min(minRacks, factor))) {
          Affected affected =
              risks.computeIfAbsent(
                  risk, _ -> new Affected(new TreeSet<>(), new LinkedHashSet<>()));
          affected.regions.add(lost);
          affected.partitions.add(new TopicPartition(topic.name(), info.partition()));
        }
      }
    }
  }

  private List<RegionRisk> risksOf(
      TopicPartitionInfo info, String lost, int minInSync, int minRacks) {
    Predicate<List<Node>> writable =
        nodes ->
            nodes.size() >= minInSync
                && (minRacks == 1 || cluster.regionsOf(nodes).size() >= minRacks);
    List<Node> remaining = outside(lost, info.replicas());
    List<RegionRisk> found = new ArrayList<>();
    if (!writable.test(remaining)) {
      found.add(layoutRisk(info.replicas().size(), minInSync, minRacks));
    } else if (!writable.test(outside(lost, info.isr()))) {
      found.add(RegionRisk.OUT_OF_SYNC);
    }
    // The ISR can shrink to this region just before the region fails.
    if (minRacks == 1 && info.replicas().size() - remaining.size() >= minInSync) {
      found.add(RegionRisk.SINGLE_REGION_ACKS);
    }
    return found;
  }

  private List<Node> outside(String region, List<Node> nodes) {
    return nodes.stream().filter(node -> !region.equals(cluster.region(node.id()))).toList();
  }

  private RegionRisk layoutRisk(int factor, int minInSync, int minRacks) {
    if (brokerRegions < RECOMMENDED_REGIONS) {
      return RegionRisk.TOO_FEW_REGIONS;
    }
    if (factor < RECOMMENDED_REGIONS) {
      return RegionRisk.TOO_FEW_REPLICAS;
    }
    if (minRacks >= Math.min(factor, brokerRegions)) {
      return RegionRisk.MIN_RACKS_TOO_HIGH;
    }
    return minInSync > factor - Math.ceilDiv(factor, brokerRegions)
        ? RegionRisk.MIN_ISR_TOO_HIGH
        : RegionRisk.UNEVEN_PLACEMENT;
  }
}
