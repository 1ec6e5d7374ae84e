package io.millrace.admin.health;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;

/// Which partitions cannot be written or read, and which have lost some of their safety.
///
/// Without an active controller the brokers go on showing leaders and in-sync replicas that are
/// gone. Then only those count that answer.
final class PartitionHealth {
  private final BrokerHealth brokers;
  private final Set<TopicPartition> leaderless = new LinkedHashSet<>();
  private final Set<TopicPartition> silentlyLed = new LinkedHashSet<>();
  private final Set<TopicPartition> belowMinimum = new LinkedHashSet<>();
  private final Set<TopicPartition> underReplicated = new LinkedHashSet<>();
  private final Set<Integer> awayOfLeaderless = new TreeSet<>();
  private final Set<Integer> silentLeaders = new TreeSet<>();
  private final Set<Integer> awayOfBelowMinimum = new TreeSet<>();
  private final Set<Integer> awayOfOthers = new TreeSet<>();

  static void check(HealthSnapshot snapshot, Findings findings) {
    var partitions =
        new PartitionHealth(snapshot.cluster(), new BrokerHealth(snapshot), snapshot.minInSync());
    partitions.problems().forEach(findings::add);
    findings.unwritable(partitions.unwritable());
    findings.unreadable(partitions.unreadable());
    List<TopicPartition> unchecked =
        partitions.underReplicated.stream()
            .filter(it -> !snapshot.minInSync().containsKey(it.topic()))
            .toList();
    if (!unchecked.isEmpty()) {
      findings.skip(
          "min_isr",
          count(unchecked, "has", "have")
              + " an unknown min.insync.replicas: reading it requires DESCRIBE_CONFIGS");
    }
  }

  private PartitionHealth(
      ClusterFacts cluster, BrokerHealth brokers, Map<String, Integer> minInSync) {
    this.brokers = brokers;
    for (TopicDescription topic : cluster.topics().values()) {
      for (TopicPartitionInfo info : topic.partitions()) {
        judge(
            new TopicPartition(topic.name(), info.partition()),
            info,
            minInSync.getOrDefault(topic.name(), 1));
      }
    }
  }

  private void judge(TopicPartition partition, TopicPartitionInfo info, int minInSync) {
    Node leader = info.leader();
    long inSync =
        info.isr().stream()
            .filter(node -> brokers.hasQuorum() || brokers.answers(node.id()))
            .count();
    if (leader == null || leader.isEmpty()) {
      leaderless.add(partition);
      addAway(info, awayOfLeaderless);
    } else if (!brokers.answers(leader.id())) {
      silentlyLed.add(partition);
      silentLeaders.add(leader.id());
    } else if (inSync < Math.min(minInSync, info.replicas().size())) {
      belowMinimum.add(partition);
      addAway(info, awayOfBelowMinimum);
    } else if (inSync < info.replicas().size()) {
      underReplicated.add(partition);
      addAway(info, awayOfOthers);
    }
  }

  private void addAway(TopicPartitionInfo info, Set<Integer> away) {
    info.replicas().stream().map(Node::id).filter(brokers::isAway).forEach(away::add);
  }

  Set<TopicPartition> unreadable() {
    Set<TopicPartition> unreadable = new LinkedHashSet<>(leaderless);
    unreadable.addAll(silentlyLed);
    return unreadable;
  }

  Set<TopicPartition> unwritable() {
    Set<TopicPartition> unwritable = unreadable();
    unwritable.addAll(belowMinimum);
    return unwritable;
  }

  List<Problem> problems() {
    List<Problem> found = new ArrayList<>();
    if (!leaderless.isEmpty()) {
      found.add(
          Problem.of(
                  ProblemKind.NO_LEADER,
                  count(leaderless, "has no leader", "have no leader"),
                  awayOfLeaderless.isEmpty()
                      ? "all their brokers run: restore failed or missing disks first. As a last resort,"
                          + " millrace partition elect --unclean TOPIC:N --accept loses-records elects a replica that may lack records"
                      : "start " + brokers.named(awayOfLeaderless))
              .on(leaderless)
              .at(awayOfLeaderless));
    }
    if (!silentlyLed.isEmpty()) {
      found.add(
          Problem.of(
                  ProblemKind.LEADER_SILENT,
                  count(
                      silentlyLed,
                      "has a leader that does not respond",
                      "have leaders that do not respond"),
                  (brokers.hasQuorum() ? "check " : "start ") + brokers.named(silentLeaders))
              .on(silentlyLed)
              .at(silentLeaders));
    }
    if (!belowMinimum.isEmpty()) {
      found.add(
          Problem.of(
                  ProblemKind.BELOW_MIN_ISR,
                  count(belowMinimum, "has", "have")
                      + " fewer in-sync replicas than min.insync.replicas: acks=all is refused",
                  awayOfBelowMinimum.isEmpty()
                      ? "replicas catch up unless their disk has failed: millrace partition status"
                      : "start " + brokers.named(awayOfBelowMinimum))
              .on(belowMinimum)
              .at(awayOfBelowMinimum));
    }
    if (!underReplicated.isEmpty()) {
      found.add(
          Problem.of(
                  ProblemKind.UNDER_REPLICATED,
                  count(underReplicated, "lacks", "lack") + " an in-sync replica",
                  awayOfOthers.isEmpty()
                      ? "replicas catch up unless their disk has failed: millrace partition status"
                      : "start " + brokers.named(awayOfOthers))
              .on(underReplicated)
              .at(awayOfOthers));
    }
    return found;
  }

  private static String count(Collection<TopicPartition> partitions, String one, String many) {
    return partitions.size() == 1
        ? "1 partition " + one
        : partitions.size() + " partitions " + many;
  }
}
