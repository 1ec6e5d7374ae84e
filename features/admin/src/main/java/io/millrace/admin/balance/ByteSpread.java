package io.millrace.admin.balance;

import io.millrace.admin.balance.Assignment.BrokerModel;
import io.millrace.admin.balance.Assignment.PartitionModel;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Evens out bytes: while two open brokers differ by more than a fifth of the average, a big and a
/// small replica are swapped, so that counts stay.
final class ByteSpread implements Leveling.Load {

  /// Less is not worth copying anything.
  private static final long LEAST_BYTES = 64 << 20;

  private final Assignment assignment;
  private boolean keepsPeers;

  ByteSpread(Assignment assignment) {
    this.assignment = assignment;
  }

  /// @return whether anything was swapped
  boolean evenOut() {
    List<BrokerModel> open =
        assignment.brokers().stream().filter(BrokerModel::takesReplicas).toList();
    keepsPeers = true;
    boolean swapped = assignment.limitsPeers() && new Leveling(open, this, LEAST_BYTES).run();
    keepsPeers = false;
    return new Leveling(open, this, LEAST_BYTES).run() || swapped;
  }

  @Override
  public long of(BrokerModel broker) {
    return broker.bytes;
  }

  @Override
  public @Nullable Swap bestSwap(BrokerModel fullest, BrokerModel other, long gap) {
    return Swap.nearest(
        movable(fullest, other), movable(other, fullest), false, PartitionModel::bytes, gap);
  }

  @Override
  public void apply(Swap swap, BrokerModel fullest, BrokerModel other) {
    String reason = "broker " + fullest.id() + " holds more bytes than broker " + other.id();
    assignment.replace(swap.heavy(), fullest.id(), other.id(), Plan.Goal.BYTES, reason);
    if (swap.light() instanceof PartitionModel small) {
      assignment.replace(small, other.id(), fullest.id(), Plan.Goal.BYTES, reason);
    }
  }

  private List<PartitionModel> movable(BrokerModel from, BrokerModel to) {
    return from.partitions.stream()
        .filter(partition -> !keepsPeers || assignment.newPeers(partition, from.id(), to) == 0)
        .filter(partition -> assignment.fits(partition, from, to))
        .toList();
  }
}
