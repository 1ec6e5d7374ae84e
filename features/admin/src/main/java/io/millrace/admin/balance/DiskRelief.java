package io.millrace.admin.balance;

import io.millrace.admin.balance.Assignment.BrokerModel;
import io.millrace.admin.balance.Assignment.PartitionModel;
import io.millrace.admin.text.ByteCount;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/// Empties brokers whose disks are fuller than the high-water mark, the fullest first, until they
/// are [Assignment#MARGIN_PERCENT] below it. Nobody takes more than up to there: so what was moved
/// is not moved back, and no disk is filled by relieving another.
record DiskRelief(Assignment assignment) {

  /// A replica that could move.
  private record Move(PartitionModel partition, BrokerModel to) {}

  /// @param notes told what could not be relieved
  /// @return whether anything was moved
  boolean relieve(Set<String> notes) {
    List<BrokerModel> full = new ArrayList<>();
    for (BrokerModel broker : assignment.brokers()) {
      if (assignment.isFull(broker)) {
        full.add(broker);
      }
    }
    full.sort(
        Comparator.comparingInt((BrokerModel broker) -> -broker.percent())
            .thenComparingInt(BrokerModel::id));
    boolean moved = false;
    for (BrokerModel broker : full) {
      String how = "broker " + broker.id() + "'s disk is " + broker.percent() + " % full";
      long excess = assignment.excess(broker);
      while (excess > 0 && moveOne(broker, excess, how)) {
        moved = true;
        excess = assignment.excess(broker);
      }
      if (excess > 0) {
        notes.add(
            how
                + ", and no other broker has room for "
                + ByteCount.text(excess)
                + " of its replicas");
      }
    }
    return moved;
  }

  /// The smallest replica that is enough, else the largest there is; to where most is free.
  private boolean moveOne(BrokerModel full, long excess, String how) {
    Comparator<Move> best =
        Comparator.comparing((Move move) -> move.partition.bytes() < excess)
            .thenComparingLong(move ->
                move.partition.bytes() < excess ? -move.partition.bytes() : move.partition.bytes())
            .thenComparing(
                move -> assignment.spreadIf(move.partition, full.id(), move.to.id()),
                Comparator.reverseOrder())
            .thenComparingInt(move -> move.to.percent())
            .thenComparingLong(move -> move.to.bytes);
    List<Move> moves = new ArrayList<>();
    for (PartitionModel partition : full.partitions) {
      for (BrokerModel to : assignment.brokers()) {
        if (partition.bytes() > 0 && to.takesReplicas() && assignment.fits(partition, full, to)) {
          moves.add(new Move(partition, to));
        }
      }
    }
    return moves.stream()
        .min(best)
        .map(move -> {
          assignment.replace(
              move.partition,
              full.id(),
              move.to.id(),
              Plan.Goal.FULL_DISK,
              how + "; " + room(move.to));
          return true;
        })
        .orElse(false);
  }

  private static String room(BrokerModel broker) {
    return "broker "
        + broker.id()
        + (broker.node.disk().isKnown()
            ? " has " + ByteCount.text(broker.freeBytes()) + " free"
            : " can take it");
  }
}
