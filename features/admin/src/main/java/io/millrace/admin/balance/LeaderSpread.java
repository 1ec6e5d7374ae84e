package io.millrace.admin.balance;

import io.millrace.admin.balance.Assignment.BrokerModel;
import io.millrace.admin.balance.Assignment.PartitionModel;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Evens out preferred leaders without moving data.
///
/// Broker `a` can give a leader to `b` where `b` holds a replica of a partition that `a` is the
/// preferred leader of. While a chain of such transfers leads from a broker to one that has two
/// leaders less, it is carried out. When none is left, no order of the replicas is more even.
record LeaderSpread(Assignment assignment) {

  /// A partition that `from` may give to the broker that the transfer was found for.
  private record Transfer(BrokerModel from, PartitionModel partition) {}

  void evenOut() {
    boolean moved = true;
    while (moved) {
      moved = false;
      for (BrokerModel from : byLeaders().reversed()) {
        if (relieve(from)) {
          moved = true;
          break;
        }
      }
    }
  }

  private List<BrokerModel> byLeaders() {
    return assignment.brokers().stream()
        .filter(BrokerModel::mayLead)
        .sorted(
            Comparator.comparingInt((BrokerModel broker) -> broker.leaders)
                .thenComparingInt(BrokerModel::id))
        .toList();
  }

  /// Breadth first, so that the chain is as short as possible.
  private boolean relieve(BrokerModel start) {
    Map<BrokerModel, @Nullable Transfer> found = new LinkedHashMap<>();
    ArrayDeque<BrokerModel> open = new ArrayDeque<>();
    found.put(start, null);
    open.add(start);
    while (!open.isEmpty()) {
      BrokerModel at = open.remove();
      if (start.leaders - at.leaders >= 2) {
        give(start, at, found);
        return true;
      }
      for (PartitionModel partition : at.partitions) {
        if (partition.replicas.getFirst() != at.id()) {
          continue;
        }
        for (int id : partition.replicas) {
          @Nullable BrokerModel target = assignment.broker(id);
          if (target != null
              && target.mayLead()
              && assignment.mayPrefer(partition, id)
              && !found.containsKey(target)) {
            found.put(target, new Transfer(at, partition));
            open.add(target);
          }
        }
      }
    }
    return false;
  }

  private void give(
      BrokerModel start, BrokerModel end, Map<BrokerModel, @Nullable Transfer> found) {
    String reason = "broker " + start.id() + " would lead more partitions than broker " + end.id();
    BrokerModel to = end;
    for (Transfer transfer = found.get(to); transfer != null; transfer = found.get(to)) {
      assignment.prefer(transfer.partition(), to.id(), Plan.Goal.LEADERS, reason);
      to = transfer.from();
    }
  }
}
