package io.millrace.admin.balance;

import io.millrace.admin.balance.Assignment.BrokerModel;
import io.millrace.admin.balance.Assignment.PartitionModel;
import io.millrace.admin.balance.Layout.Role;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Plans the placement of replicas and preferred leaders.
///
/// The steps, each by the smallest move that helps:
/// 1. Replicas of drained and unregistered brokers go to others.
/// 2. Replicas are spread over regions, then over racks or zones ([Spread]).
/// 3. A broker whose disk is fuller than the high-water mark is emptied ([DiskRelief]).
/// 4. While two brokers differ by two replicas or more, one goes from the fullest to the emptiest:
///    of the topic that lies most unevenly between the two, the smallest.
/// 5. While brokers differ by more than a fifth in bytes, a big and a small replica are swapped
///    ([ByteSpread]).
/// 6. Preferred leaders are evened out by the order of replicas alone ([LeaderSpread]), and then
///    what is written to them ([TrafficSpread]). Both keep leaders in their preferred region.
///
/// In a large cluster, steps 1, 2, 4 and 5 prefer moves that add no [ReplicaPeers].
///
/// No step changes a replication factor or a pinned partition, fills a disk to the high-water mark,
/// or adds a replica to a broker that is not open. Only step 1 may reduce the spread over racks.
public final class Balancer {

  /// A later step can make room for an earlier one, hardly ever twice.
  private static final int MOST_PASSES = 8;

  private final Assignment assignment;
  private final Goals goals;
  private final List<TopicPartition> stuck = new ArrayList<>();
  private final Set<String> notes = new LinkedHashSet<>();

  private Balancer(Layout layout, Goals goals) {
    this.goals = goals;
    this.assignment = new Assignment(layout, goals.fullPercent());
  }

  /// Plans for `layout`; see the class for what the result keeps to.
  public static Plan plan(Layout layout, Goals goals) {
    return new Balancer(layout, goals).plan();
  }

  private Plan plan() {
    List<Plan.Share> before = assignment.shares();
    for (int pass = 0; pass < MOST_PASSES && moveReplicas(); pass++) {
      // Until nothing moves any more.
    }
    assignment.brokers().stream()
        .filter(broker -> broker.takesReplicas() && !assignment.hasRoom(broker))
        .forEach(broker ->
            notes.add(
                "broker "
                    + broker.id()
                    + "'s disk would be "
                    + broker.percent()
                    + " % full: it gets no more replicas"));
    assignment.brokers().forEach(this::noteIfExcluded);
    assignment.partitions().stream()
        .filter(partition -> goals.leaders() || partition.isChanged())
        .forEach(this::leadInPreferredRegion);
    if (goals.leaders()) {
      new LeaderSpread(assignment).evenOut();
      new TrafficSpread(assignment).evenOut();
    }
    List<Plan.Change> changes =
        assignment.partitions().stream()
            .filter(PartitionModel::isChanged)
            .map(PartitionModel::toChange)
            .sorted(Comparator.comparing(Plan.Change::goal))
            .toList();
    return new Plan(changes, stuck, List.copyOf(notes), before, assignment.shares());
  }

  private void noteIfExcluded(BrokerModel broker) {
    int id = broker.id();
    switch (broker.node.role()) {
      case CORDONED ->
          notes.add(
              "broker " + id + " is cordoned and gets no replicas: millrace broker uncordon " + id);
      case DOWN -> notes.add("broker " + id + " is offline and gets no replicas until it returns");
      case OPEN, DRAINED -> {}
    }
  }

  private void leadInPreferredRegion(PartitionModel partition) {
    if (partition.leaderRegion == null
        || assignment.isInLeaderRegion(partition, partition.replicas.getFirst())) {
      return;
    }
    leastLoadedLeader(partition, id -> assignment.isInLeaderRegion(partition, id))
        .ifPresent(broker ->
            assignment.prefer(
                partition,
                broker.id(),
                Plan.Goal.LEADERS,
                "the preferred leader region is " + partition.leaderRegion));
  }

  private Optional<BrokerModel> leastLoadedLeader(
      PartitionModel partition, Predicate<Integer> eligible) {
    return partition.replicas.stream()
        .filter(eligible)
        .map(assignment::broker)
        .filter(broker -> broker != null && broker.mayLead())
        .min(
            Comparator.comparingInt((BrokerModel broker) -> broker.leaders)
                .thenComparingInt(BrokerModel::id));
  }

  /// @return whether anything was moved
  private boolean moveReplicas() {
    stuck.clear();
    notes.clear();
    boolean moved = evacuate();
    moved |= goals.replicas() && spreadOverRacks();
    moved |= goals.disk() && new DiskRelief(assignment).relieve(notes);
    moved |= goals.replicas() && evenOutReplicas();
    moved |= goals.disk() && new ByteSpread(assignment).evenOut();
    return moved;
  }

  private boolean evacuate() {
    boolean moved = false;
    for (PartitionModel partition : assignment.partitions()) {
      for (int id : List.copyOf(partition.replicas)) {
        BrokerModel broker = assignment.broker(id);
        if (broker != null && broker.node.role() != Role.DRAINED) {
          continue;
        }
        @Nullable BrokerModel target =
            bestTarget(partition, id, other -> assignment.hasRoom(other, partition))
                    instanceof BrokerModel roomy
                ? roomy
                : bestTarget(partition, id, other -> assignment.hasRoomUpToLimit(other, partition));
        if (target == null) {
          stuck.add(partition.placement.partition());
          if (broker != null) {
            leadElsewhere(partition, broker);
          }
        } else {
          moved = true;
          assignment.replace(
              partition,
              id,
              target.id(),
              Plan.Goal.EVACUATION,
              "broker " + id + (broker == null ? " is not registered" : " is drained"));
        }
      }
    }
    return moved;
  }

  /// A replica that cannot leave a drained broker at least stops being the preferred leader.
  private void leadElsewhere(PartitionModel partition, BrokerModel drained) {
    if (partition.replicas.getFirst() != drained.id()) {
      return;
    }
    leastLoadedLeader(partition, _ -> true)
        .ifPresent(broker ->
            assignment.prefer(
                partition,
                broker.id(),
                Plan.Goal.EVACUATION,
                "broker " + drained.id() + " is drained"));
  }

  private @Nullable BrokerModel bestTarget(
      PartitionModel partition, int from, Predicate<BrokerModel> hasRoom) {
    return assignment
        .targets(partition)
        .filter(hasRoom)
        .min(assignment.targetOrder(partition, from))
        .orElse(null);
  }

  private boolean spreadOverRacks() {
    boolean moved = false;
    for (PartitionModel partition : assignment.partitions()) {
      while (spreadOnce(partition)) {
        moved = true;
      }
    }
    return moved;
  }

  /// The last replicas go first: moving a follower costs no leadership.
  private boolean spreadOnce(PartitionModel partition) {
    if (assignment.isFullySpread(partition)) {
      return false;
    }
    Spread before = assignment.spread(partition);
    for (int i = partition.replicas.size() - 1; i >= 0; i--) {
      int from = partition.replicas.get(i);
      @Nullable BrokerModel target =
          bestTarget(partition, from, broker -> assignment.hasRoom(broker, partition));
      Spread after = target == null ? before : assignment.spreadIf(partition, from, target.id());
      if (target != null && after.compareTo(before) > 0) {
        assignment.replace(partition, from, target.id(), Plan.Goal.RACKS, before.reasonFor(after));
        return true;
      }
    }
    return false;
  }

  private boolean evenOutReplicas() {
    boolean moved = false;
    while (evenOutOnce()) {
      // Each move makes the sum of squares smaller, so this ends.
      moved = true;
    }
    return moved;
  }

  /// Moves one replica, from as full a broker as possible to as empty a one as possible.
  private boolean evenOutOnce() {
    List<BrokerModel> byCount =
        assignment.brokers().stream()
            .sorted(
                Comparator.comparingInt(BrokerModel::replicas).thenComparingInt(BrokerModel::id))
            .toList();
    for (BrokerModel from : byCount.reversed()) {
      for (BrokerModel to : targetsInOrder(from, byCount)) {
        if (!to.takesReplicas() || from.node.role() == Role.DOWN) {
          continue;
        }
        @Nullable PartitionModel partition = bestToMove(from, to);
        if (partition != null) {
          assignment.replace(
              partition,
              from.id(),
              to.id(),
              Plan.Goal.COUNTS,
              "broker " + from.id() + " holds more replicas than broker " + to.id());
          return true;
        }
      }
    }
    return false;
  }

  /// In a large cluster, a broker below its even share collects the replicas of one neighbourhood.
  private List<BrokerModel> targetsInOrder(BrokerModel from, List<BrokerModel> byCount) {
    List<BrokerModel> targets =
        byCount.stream().takeWhile(to -> from.replicas() - to.replicas() >= 2).toList();
    if (!assignment.limitsPeers()) {
      return targets;
    }
    int share = assignment.evenShare();
    Map<BrokerModel, Integer> common = new HashMap<>();
    targets.forEach(
        to -> common.put(to, to.replicas() < share ? assignment.commonPeers(from, to) : 0));
    return targets.stream()
        .sorted(Comparator.comparingInt(to -> -common.getOrDefault(to, 0)))
        .toList();
  }

  private @Nullable PartitionModel bestToMove(BrokerModel from, BrokerModel to) {
    return from.partitions.stream()
        .filter(partition -> assignment.fits(partition, from, to))
        .min(
            Comparator.comparingInt(
                    (PartitionModel partition) -> assignment.newPeers(partition, from.id(), to))
                .thenComparingInt(partition -> to.ofTopic(partition) - from.ofTopic(partition))
                .thenComparingLong(PartitionModel::bytes))
        .orElse(null);
  }
}
