package io.millrace.admin.balance;

import io.millrace.admin.balance.Assignment.BrokerModel;
import io.millrace.admin.balance.Assignment.PartitionModel;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntPredicate;
import org.apache.kafka.common.TopicPartition;

/// Chooses brokers for lost replicas. Each replacement counts in the later choices.
///
/// Unlike a drain, a replacement never reduces the spread over racks and regions: no operator has
/// approved it, and the other racks could not hold a whole rack's replicas.
public final class Replacements {
  private final Assignment assignment;
  private final Map<TopicPartition, PartitionModel> partitions = new HashMap<>();

  /// @param fullPercent no replacement fills a disk beyond it
  public Replacements(Layout layout, int fullPercent) {
    assignment = new Assignment(layout, fullPercent);
    assignment.partitions().forEach(it -> partitions.put(it.placement.partition(), it));
  }

  /// Whether an open broker would keep the spread, regardless of its free space.
  public boolean keepsSpread(TopicPartition partition, int lost) {
    return !candidates(model(partition), lost).isEmpty();
  }

  /// The brokers that can take the replica, the best first. All give the same spread.
  ///
  /// @param hasDisk whether one of a broker's disks can take it
  public List<Integer> targets(TopicPartition id, int lost, IntPredicate hasDisk) {
    PartitionModel partition = model(id);
    List<BrokerModel> candidates =
        candidates(partition, lost).stream().filter(it -> hasDisk.test(it.id())).toList();
    List<BrokerModel> targets =
        candidates.stream().filter(it -> assignment.hasRoom(it, partition)).toList();
    if (targets.isEmpty()) {
      targets =
          candidates.stream().filter(it -> assignment.hasRoomUpToLimit(it, partition)).toList();
    }
    Optional<Spread> best = bestSpread(partition, lost, targets);
    return targets.stream()
        .filter(it -> assignment.spreadIf(partition, lost, it.id()).equals(best.orElseThrow()))
        .sorted(assignment.targetOrder(partition, lost))
        .map(BrokerModel::id)
        .toList();
  }

  /// @return the partition's change, with its earlier replacements
  public Plan.Change replace(TopicPartition id, int lost, int target) {
    PartitionModel partition = model(id);
    assignment.replace(
        partition, lost, target, Plan.Goal.REPAIR, "the replica on broker " + lost + " is lost");
    return partition.toChange();
  }

  /// The rack of an unregistered broker is unknown, so its replica needs the best possible spread.
  private List<BrokerModel> candidates(PartitionModel partition, int lost) {
    List<BrokerModel> open = assignment.targets(partition).toList();
    Spread current = assignment.spread(partition);
    Spread required =
        assignment.broker(lost) == null
            ? bestSpread(partition, lost, open).orElse(current)
            : current;
    return open.stream()
        .filter(it -> assignment.spreadIf(partition, lost, it.id()).compareTo(required) >= 0)
        .toList();
  }

  private Optional<Spread> bestSpread(
      PartitionModel partition, int lost, List<BrokerModel> targets) {
    return targets.stream()
        .map(it -> assignment.spreadIf(partition, lost, it.id()))
        .max(Spread::compareTo);
  }

  private PartitionModel model(TopicPartition partition) {
    return Objects.requireNonNull(partitions.get(partition));
  }
}
