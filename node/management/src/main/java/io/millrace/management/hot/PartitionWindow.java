package io.millrace.management.hot;

import io.millrace.replication.partition.Partition;
import io.millrace.replication.state.PartitionStatus;
import io.millrace.replication.traffic.TrafficTotals;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The last 5 to 10 minutes of a partition that this broker leads or has led. Used under the lock
/// of [TrafficWindows].
///
/// Its counters begin at 0 when this broker begins to host it, and a window begins before they have
/// moved, or at the next look after that.
final class PartitionWindow {

  private final Partition partition;
  private final RecentSum bytes = new RecentSum();
  private final RecentSum records = new RecentSum();

  /// Only of a partition that was sampled.
  private @Nullable KeyCount keys;

  private long sampledTo;

  PartitionWindow(Partition partition) {
    this.partition = partition;
  }

  boolean isOf(Partition other) {
    return partition == other;
  }

  void update() {
    TrafficTotals now = partition.traffic();
    bytes.update(now.bytesIn());
    records.update(now.recordsIn());
  }

  void turn() {
    bytes.turn();
    records.turn();
    KeyCount counted = keys;
    if (counted != null) {
      counted.turn();
      keys = counted.bytes() == 0 ? null : counted;
    }
  }

  /// Forgets all that has come so far.
  void restart() {
    bytes.restart();
    records.restart();
    keys = null;
    sampledTo = 0;
  }

  long bytesIn() {
    return bytes.sum();
  }

  /// Whether it has to be kept.
  boolean hasCounted() {
    return bytes.hasCounted();
  }

  /// Counts keys of what has come since the last time, from the log.
  ///
  /// @param most batches to read
  /// @return how many were read
  int sample(KeySampler sampler, int most) {
    update();
    KeyCount counted = keys;
    if (counted == null) {
      counted = new KeyCount();
      keys = counted;
    }
    long end = partition.highWatermark();
    long recent = records.sum();
    long from = Math.max(sampledTo, Math.max(partition.logStartOffset(), end - recent));
    if (from >= end || recent <= 0) {
      return 0;
    }
    sampledTo = end;
    // A key counts in the half in which its record arrived, so that it expires with its bytes.
    long boundary = Math.max(from, end - records.newerSum());
    int read = 0;
    if (from < boundary) {
      KeyCount older = new KeyCount();
      int share = (int) Math.ceilDiv(most * (boundary - from), end - from);
      read = sampler.sample(partition, from, boundary, share, older);
      counted.addToOlder(older);
    }
    return read + sampler.sample(partition, boundary, end, Math.max(1, most - read), counted);
  }

  /// @param withKeys true only just after sampling: an earlier sample omits the later records
  PartitionTraffic traffic(boolean withKeys) {
    PartitionStatus status = partition.status();
    KeyCount counted = withKeys ? keys : null;
    return new PartitionTraffic(
        partition.id().partition(),
        bytesIn(),
        status.bytes(),
        counted == null ? 0 : counted.bytes(),
        counted == null ? 0 : counted.errorBytes(),
        counted == null ? List.of() : counted.busiest(),
        counted == null ? 0 : counted.keyedBytes());
  }
}
