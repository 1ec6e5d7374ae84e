package io.millrace.admin.balance;

import io.millrace.admin.balance.Assignment.BrokerModel;
import io.millrace.admin.balance.Assignment.PartitionModel;
import io.millrace.admin.text.ByteCount;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Evens out what is written to the brokers as preferred leaders, without moving data: a busy
/// partition that one broker leads and another follows is swapped for a quiet one, or for nothing
/// where the one leads more partitions than the other. The number of leaders of each broker stays
/// as even as it is.
record TrafficSpread(Assignment assignment) implements Leveling.Load {

  /// Less than this a second is no burden to anybody, and a change of leader is one to clients.
  private static final long LEAST_BYTES_PER_SECOND = 1_000_000;

  void evenOut() {
    List<BrokerModel> brokers = assignment.brokers().stream().filter(BrokerModel::mayLead).toList();
    new Leveling(brokers, this, LEAST_BYTES_PER_SECOND).run();
  }

  @Override
  public long of(BrokerModel broker) {
    return broker.leaderTraffic;
  }

  @Override
  public @Nullable Swap bestSwap(BrokerModel busiest, BrokerModel other, long gap) {
    return Swap.nearest(
        ledAndHeld(busiest, other),
        ledAndHeld(other, busiest),
        busiest.leaders > other.leaders,
        PartitionModel::traffic,
        gap);
  }

  @Override
  public void apply(Swap swap, BrokerModel busiest, BrokerModel other) {
    String reason =
        "broker "
            + busiest.id()
            + " would lead "
            + ByteCount.text(busiest.leaderTraffic)
            + "/s, broker "
            + other.id()
            + " "
            + ByteCount.text(other.leaderTraffic)
            + "/s";
    assignment.prefer(swap.heavy(), other.id(), Plan.Goal.TRAFFIC, reason);
    if (swap.light() instanceof PartitionModel light) {
      assignment.prefer(light, busiest.id(), Plan.Goal.TRAFFIC, reason);
    }
  }

  /// What `leader` is to lead and `holder` has a replica of.
  private List<PartitionModel> ledAndHeld(BrokerModel leader, BrokerModel holder) {
    return leader.partitions.stream()
        .filter(partition ->
            partition.replicas.getFirst() == leader.id()
                && partition.replicas.contains(holder.id()))
        .filter(partition -> assignment.mayPrefer(partition, holder.id()))
        .toList();
  }
}
