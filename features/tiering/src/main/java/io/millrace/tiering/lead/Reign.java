package io.millrace.tiering.lead;

import io.millrace.replication.partition.Partition;
import io.millrace.tiering.catalog.Catalog;
import io.millrace.tiering.catalog.Change;
import io.millrace.tiering.host.TierHost;
import io.millrace.tiering.read.ChainKeeper;
import io.millrace.tiering.read.TierView;
import io.millrace.tiering.store.Completion;
import io.millrace.tiering.store.SegmentStore.Done;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One leader epoch of a tiered partition on this broker: what its duties work with.
public record Reign(
    TierHost host, Catalog catalog, Partition partition, int leaderEpoch, ChainKeeper keeper) {

  /// Whether the broker still leads in this epoch.
  public boolean lasts() {
    return partition.isLeader() && partition.leaderEpoch() == leaderEpoch;
  }

  /// Null where the epoch is over, or the catalog is not read.
  @Nullable TierView view() {
    TierView view = keeper.refresh();
    return lasts() ? view : null;
  }

  /// See [Catalog#write].
  void write(List<Change> changes, Completion<Done> then) {
    catalog.write(partition.id(), leaderEpoch, changes, then);
  }

  Collector collector() {
    return new Collector(host, catalog, partition.id(), leaderEpoch);
  }

  /// Goes on with `next` on the control lane; a failure goes to `end`.
  <T> Completion<T> then(Consumer<T> next, Completion<?> end) {
    return host.control().then(next, end::onFailed);
  }
}
