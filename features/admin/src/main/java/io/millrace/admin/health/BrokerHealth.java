package io.millrace.admin.health;

import io.millrace.admin.text.Durations;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// What is wrong with brokers and controllers: who is away, who is silent, whose clock is off.
final class BrokerHealth {
  private static final long CLOCK_TOLERANCE_MS = 1_000;

  private final ClusterFacts cluster;
  private final @Nullable QuorumView quorum;

  BrokerHealth(HealthSnapshot snapshot) {
    this.cluster = snapshot.cluster();
    this.quorum = snapshot.quorum().active().orElse(null);
  }

  static void check(HealthSnapshot snapshot, Findings findings) {
    switch (snapshot.quorum()) {
      case QuorumStatus.Active _ -> {}
      case QuorumStatus.NoLeader _ ->
          findings.add(
              Problem.of(
                  ProblemKind.NO_CONTROLLER,
                  "no controller is active: leaders cannot be elected, nor topics changed",
                  "start the controllers that are down: more than half of the voters must run. If they are lost: millrace quorum recover --help"));
      case QuorumStatus.TimedOut _ -> {
        findings.add(
            Problem.of(
                ProblemKind.NO_CONTROLLER,
                "no controller responded in time: the quorum may be down, or the cluster slow",
                "check that more than half of the voters are running, and the load on them"));
        findings.skip("quorum", "the request timed out");
      }
      case QuorumStatus.Unknown(String reason) -> {
        findings.add(
            Problem.of(
                ProblemKind.CONTROLLER_UNKNOWN,
                "the state of the controllers is unknown: " + reason,
                "if this persists, check the load on the broker and the controllers"));
        findings.skip("quorum", reason);
      }
    }
    new BrokerHealth(snapshot).problems(snapshot.quorum()).forEach(findings::add);
  }

  boolean hasQuorum() {
    return quorum != null;
  }

  /// Whether a client on this machine gets answers from the broker.
  boolean answers(int broker) {
    return cluster.directories().containsKey(broker);
  }

  /// Whether the broker does not serve: it is fenced, silent or not even registered.
  boolean isAway(int broker) {
    Node node = cluster.brokers().get(broker);
    return node == null || node.isFenced() || !answers(broker);
  }

  /// `broker 2 (host:9092)`, or `brokers 2 (…), 3 (…)`.
  String named(Collection<Integer> brokers) {
    return (brokers.size() == 1 ? "broker " : "brokers ")
        + brokers.stream().map(this::named).collect(Collectors.joining(", "));
  }

  private String named(int broker) {
    Node node = cluster.brokers().get(broker);
    return node == null || node.host().isEmpty()
        ? "" + broker
        : broker + " (" + Utils.formatAddress(node.host(), node.port()) + ")";
  }

  private List<Problem> problems(QuorumStatus status) {
    List<Problem> found = new ArrayList<>();
    for (Node node : cluster.brokers().values()) {
      if (node.isFenced()) {
        String since = since(node.id());
        found.add(
            Problem.of(
                    ProblemKind.BROKER_AWAY,
                    named(List.of(node.id())) + " is away" + since,
                    remedyForFenced(node.id()))
                .at(List.of(node.id())));
      } else if (!answers(node.id())) {
        found.add(
            Problem.of(
                    ProblemKind.BROKER_SILENT,
                    named(List.of(node.id())) + " does not respond to this machine",
                    remedyForSilent(node.id()))
                .at(List.of(node.id())));
      }
    }
    if (status instanceof QuorumStatus.Active active) {
      new QuorumHealth(active).addTo(found);
      addClock(found, active.view());
    }
    return found;
  }

  /// `broker remove` refuses a broker that has replicas.
  private String remedyForFenced(int broker) {
    boolean hasReplicas =
        cluster.topics().values().stream()
            .flatMap(topic -> topic.partitions().stream())
            .flatMap(partition -> partition.replicas().stream())
            .anyMatch(replica -> replica.id() == broker);
    return hasReplicas
        ? "start it, or move its replicas to other or new brokers: millrace broker drain "
            + broker
            + " --execute"
        : "start it, or remove it: millrace broker remove " + broker;
  }

  private String remedyForSilent(int broker) {
    if (quorum == null) {
      return "start it";
    }
    return quorum.silentMs(broker) > QuorumHealth.SILENT_MS
        ? "the controller gets no heartbeats from it either: check its process and its network"
        : "the controller gets its heartbeats: check that clients can reach its"
            + " advertised.listeners";
  }

  /// Since when the controller has not heard of it, where it can tell.
  private String since(int broker) {
    long silentMs = quorum == null ? -1 : quorum.silentMs(broker);
    return silentMs < 0 ? "" : " for " + Durations.rounded(silentMs);
  }

  private static void addClock(List<Problem> found, QuorumView quorum) {
    long offMs = quorum.clockOffsetMs();
    if (Math.abs(offMs) > CLOCK_TOLERANCE_MS) {
      found.add(
          Problem.of(
                  ProblemKind.CLOCK,
                  "the clock of controller "
                      + quorum.leader()
                      + " is "
                      + Durations.rounded(Math.abs(offMs))
                      + (offMs > 0 ? " ahead of" : " behind")
                      + " this machine's",
                  "synchronize both clocks with NTP: retention and timestamps depend on them")
              .at(List.of(quorum.leader())));
    }
  }
}
