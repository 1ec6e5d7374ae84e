package io.millrace.admin.health;

import io.millrace.admin.text.ShellWords;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.Node;

/// Finds a zone without which the voters have no majority, in a cluster of several zones. A zone is
/// a `broker.rack`. [RegionHealth] does the same for regions, which includes their zones.
final class ZoneHealth {
  private static final int MIN_ZONES = 3;
  private static final String MANUAL = "docs/operate/maintenance.md#move-a-controller";

  private ZoneHealth() {}

  static void check(HealthSnapshot snapshot, Findings findings) {
    if (snapshot.checkRegionLoss() || snapshot.quorum().active().isEmpty()) {
      return;
    }
    Map<Integer, Node> brokers = snapshot.cluster().brokers();
    Map<Integer, String> zoneOf = new TreeMap<>(snapshot.quorum().racks().racks());
    brokers.values().stream().filter(Node::hasRack).forEach(it -> zoneOf.put(it.id(), it.rack()));
    Set<String> zones = new TreeSet<>(zoneOf.values());
    List<Integer> voters =
        snapshot.quorum().active().get().voters().stream().map(QuorumView.Member::id).toList();
    for (String zone : zones) {
      List<Integer> inside = voters.stream().filter(id -> zone.equals(zoneOf.get(id))).toList();
      if (zones.size() > 1 && 2 * inside.size() >= voters.size()) {
        findings.add(
            Problem.of(
                ProblemKind.ZONE_QUORUM,
                "losing zone %s would leave the quorum without a majority: it has %s of %s voters %s"
                    .formatted(zone, inside.size(), voters.size(), inside),
                zones.size() < MIN_ZONES
                    ? "run a controller in a third zone: see " + MANUAL
                    : remedy(voters, brokers, zoneOf)));
      }
    }
  }

  /// Proposes brokers in different zones, and keeps as many of the voters as possible.
  private static String remedy(
      List<Integer> voters, Map<Integer, Node> brokers, Map<Integer, String> zoneOf) {
    List<Integer> candidates = new ArrayList<>(voters);
    brokers.values().stream()
        .filter(it -> !it.isFenced() && !voters.contains(it.id()))
        .forEach(it -> candidates.add(it.id()));
    int size = Math.max(MIN_ZONES, voters.size() | 1);
    List<Node> chosen = new ArrayList<>();
    for (int id : candidates) {
      if (brokers.get(id) instanceof Node node
          && node.hasRack()
          && chosen.size() < size
          && chosen.stream().filter(it -> it.rack().equals(zoneOf.get(id))).count() < size / 2) {
        chosen.add(node);
      }
    }
    String rule = "keep fewer than half of the voters in each zone, as in " + MANUAL;
    return chosen.size() < size || !brokers.keySet().containsAll(voters)
        ? rule
        : rule
            + "; with the --dir of cluster init: millrace cluster init --add --controllers "
            + ShellWords.word(chosen.stream().map(Node::host).collect(Collectors.joining(",")));
  }
}
